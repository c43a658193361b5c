package plan

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func answerWith(cause, position string) *flink.SourcesObserved {
	gap := flink.Finding{Kind: flink.RowsSkipped, Cause: cause, Origin: "orders"}
	return &flink.SourcesObserved{All: []flink.SourceObserved{{Operator: "Source: orders[1]", Gap: gap, Position: position}, {Operator: "Source: shops[2]"}}}
}

func restoredRun() *RunRecord {
	c := new(RunRecord)
	c.Intended, c.Spec.SQL = "s3://b/stop", "CREATE TABLE shops (id INT);\nCREATE TABLE orders (id INT);"
	return c
}

func TestAGapStaysUntilItsSourceReadsAnew(t *testing.T) {
	var r SourcesRecord
	found := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	r.takeAnswer(restoredRun(), answerWith(flink.CauseRetention, "a"), found)
	r.takeAnswer(restoredRun(), answerWith(flink.CauseRetention, "a"), found.Add(time.Hour))
	r.takeAnswer(restoredRun(), &flink.SourcesObserved{}, found.Add(time.Hour))
	readsAnew := func(table int) {
		answer := answerWith("", "")
		answer.All[0].Gap, answer.All[table].Anew = flink.Finding{}, true
		r.takeAnswer(restoredRun(), answer, found.Add(2*time.Hour))
	}
	readsAnew(1)
	if got := r.findings(); len(got) != 1 || !got[0].Since.Equal(found) || got[0].Table != "orders" || got[0].Line != 2 {
		t.Fatalf("after the same gap again, no answer, and a replay of another source: %+v", got)
	}
	if readsAnew(0); r.findings() != nil {
		t.Errorf("after a replay of its source: %+v", r.findings())
	}
}

func TestASlotThatIsAheadIsAGapOnlyIfTheJobGoesBack(t *testing.T) {
	first, second := flink.Run{Term: 1, Run: 1}, flink.Run{Term: 1, Run: 2}
	for name, c := range map[string]struct {
		from     string
		newest   flink.Snapshot
		furthest flink.Run
		gaps     int
	}{
		"an edit":        {"/a", flink.Snapshot{Path: "/a", Run: second}, second, 0},
		"a move":         {"/a", flink.Snapshot{}, flink.Run{}, 0},
		"restart --from": {"/a", flink.Snapshot{Path: "/b", Run: second}, second, 1},
		"a rollback of a version with checkpoints": {"/a", flink.Snapshot{Path: "/a", Run: first}, second, 1},
		"a rollback of a version without any":      {"/a", flink.Snapshot{Path: "/a", Run: first}, first, 0},
	} {
		p, run := new(ledger), restoredRun()
		p.m.Snapshot, p.m.Sources.Furthest = c.newest, c.furthest
		run.Run, run.Intended = flink.Run{Term: 1, Run: 3}, c.from
		run.Sources.GoesBack = p.goesBack(run)
		if p.noteSources(run, flink.JobObserved{Sources: answerWith(flink.CauseSlotAhead, "a")}); len(p.m.Sources.Skips) != c.gaps {
			t.Errorf("%s: %+v", name, p.m.Sources.Skips)
		}
	}
}

func TestAMovedSlotIsAlwaysAGapAndBlamesNoReaderIfTheJobGoesBack(t *testing.T) {
	for goesBack, want := range map[bool]string{false: flink.CauseSlotMoved, true: flink.CauseSlotAhead} {
		p, run := new(ledger), restoredRun()
		run.Sources.GoesBack = goesBack
		p.noteSources(run, flink.JobObserved{Sources: answerWith(flink.CauseSlotMoved, "a")})
		if skips := p.m.Sources.Skips; len(skips) != 1 || skips[0].Cause != want {
			t.Errorf("want %s, got %+v", want, skips)
		}
	}
}

func TestSourcesAreAskedAgainAfterEachRestore(t *testing.T) {
	p, run := new(ledger), restoredRun()
	first, later := &flink.Restored{At: time.Unix(1, 0)}, &flink.Restored{At: time.Unix(2, 0)}
	for i, look := range []struct {
		seen flink.JobObserved
		told bool
	}{
		{flink.JobObserved{Restored: first, Sources: &flink.SourcesObserved{Asking: true}}, false},
		{flink.JobObserved{Restored: first, Sources: &flink.SourcesObserved{}}, true},
		{flink.JobObserved{Restored: first}, true},
		{flink.JobObserved{Restored: later}, false},
	} {
		if p.noteSources(run, look.seen); run.Sources.Told != look.told {
			t.Errorf("after look %d the run has told all: %t", i, run.Sources.Told)
		}
	}
}

func TestAnotherLossAtTheSamePositionIsAnotherGap(t *testing.T) {
	var r SourcesRecord
	jumps := func(records float64) *flink.SourcesObserved {
		answer := answerWith(flink.CauseRetention, "a")
		answer.All[0].Gap.Of = records
		return answer
	}
	for i, answer := range []*flink.SourcesObserved{jumps(2), jumps(5), answerWith(flink.CauseSlotLost, "a")} {
		r.takeAnswer(restoredRun(), answer, time.Time{})
		if r.takeAnswer(restoredRun(), answer, time.Time{}); len(r.Skips) != i+1 {
			t.Errorf("after %d losses: %+v", i+1, r.Skips)
		}
	}
}

func TestTheSameAnswerAgainAddsNoGapAndASuspicionDisplacesNone(t *testing.T) {
	var r SourcesRecord
	run, answer, found := restoredRun(), new(flink.SourcesObserved), time.Unix(1, 0)
	for _, position := range []string{"a", "b", "c", "d", "e"} {
		answer.All = append(answer.All, answerWith(flink.CauseRetention, position).All[0])
	}
	answer.All[4].Gap.Kind = flink.RowsMayBeSkipped
	r.takeAnswer(run, answer, found)
	run.Sources.Gaps = checksumOfGaps(answer.All)
	r.takeAnswer(run, answer, found.Add(time.Minute))
	if last := r.Skips[len(r.Skips)-1]; last.Position != "d" || !last.Since.Equal(found) {
		t.Errorf("the gaps are %+v", r.Skips)
	}
}

func TestAnOpenQuestionIsShownUntilItIsAnswered(t *testing.T) {
	p, run := new(ledger), restoredRun()
	shown := func(a flink.SourcesObserved) []flink.Finding {
		p.noteSources(run, flink.JobObserved{Sources: &a})
		return p.m.Sources.findingsIn(flink.Running)
	}
	silent := flink.SourceObserved{Operator: "Source: orders[1]", Unknown: flink.CauseNoAnswer}
	got := shown(flink.SourcesObserved{Watching: true, All: []flink.SourceObserved{silent, silent}})
	if len(got) != 1 || got[0].Count != 2 || run.Sources.Told {
		t.Errorf("two readers without an answer: %+v, %+v", got, run.Sources)
	}
	if got := shown(flink.SourcesObserved{Watching: true, All: []flink.SourceObserved{{}}}); got != nil {
		t.Errorf("after the answer: %+v", got)
	}
	if got := shown(flink.SourcesObserved{}); len(got) != 1 || got[0].Cause != flink.CauseNewJobManager {
		t.Errorf("with another JobManager: %+v", got)
	}
}
