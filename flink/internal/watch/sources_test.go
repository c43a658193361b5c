package watch

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func answerWith(cause, position string) *flink.SourcesObserved {
	gap := flink.Finding{Kind: flink.RowsSkipped, Cause: cause, Origin: "orders"}
	return &flink.SourcesObserved{All: []flink.SourceObserved{{Operator: "Source: orders[1]", Gap: gap, Position: position}, {Operator: "Source: shops[2]"}}}
}

func restoredReader() Reader {
	return Reader{IsRestored: true, SQL: "CREATE TABLE shops (id INT);\nCREATE TABLE orders (id INT);"}
}

func TestAGapStaysUntilItsSourceReadsAnew(t *testing.T) {
	var r Sources
	found := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	r.takeAnswer(restoredReader(), answerWith(flink.CauseRetention, "a"), found)
	r.takeAnswer(restoredReader(), answerWith(flink.CauseRetention, "a"), found.Add(time.Hour))
	r.takeAnswer(restoredReader(), &flink.SourcesObserved{}, found.Add(time.Hour))
	readsAnew := func(table int) {
		answer := answerWith("", "")
		answer.All[0].Gap, answer.All[table].Anew = flink.Finding{}, true
		r.takeAnswer(restoredReader(), answer, found.Add(2*time.Hour))
	}
	readsAnew(1)
	if got := r.findings(); len(got) != 1 || !got[0].Since.Equal(found) || got[0].Table != "orders" || got[0].Line != 2 {
		t.Fatalf("after the same gap again, no answer, and a replay of another source: %+v", got)
	}
	if readsAnew(0); r.findings() != nil {
		t.Errorf("after a replay of its source: %+v", r.findings())
	}
}

func TestAMovedSlotIsAlwaysAGapAndBlamesNoReaderIfTheJobGoesBack(t *testing.T) {
	for goesBack, want := range map[bool]string{false: flink.CauseSlotMoved, true: flink.CauseSlotAhead} {
		r, run := new(Sources), restoredReader()
		run.Sources.GoesBack = goesBack
		run.Sources = r.Note(run, flink.JobObserved{Sources: answerWith(flink.CauseSlotMoved, "a")}, time.Time{})
		if skips := r.Skips; len(skips) != 1 || skips[0].Cause != want {
			t.Errorf("want %s, got %+v", want, skips)
		}
	}
}

func TestSourcesAreAskedAgainAfterEachRestore(t *testing.T) {
	r, run := new(Sources), restoredReader()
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
		run.Sources = r.Note(run, look.seen, time.Time{})
		if run.Sources.Told != look.told {
			t.Errorf("after look %d the run has told all: %t", i, run.Sources.Told)
		}
	}
}

func TestAnotherLossAtTheSamePositionIsAnotherGap(t *testing.T) {
	var r Sources
	jumps := func(records float64) *flink.SourcesObserved {
		answer := answerWith(flink.CauseRetention, "a")
		answer.All[0].Gap.Of = records
		return answer
	}
	for i, answer := range []*flink.SourcesObserved{jumps(2), jumps(5), answerWith(flink.CauseSlotLost, "a")} {
		r.takeAnswer(restoredReader(), answer, time.Time{})
		if r.takeAnswer(restoredReader(), answer, time.Time{}); len(r.Skips) != i+1 {
			t.Errorf("after %d losses: %+v", i+1, r.Skips)
		}
	}
}

func TestTheSameAnswerAgainAddsNoGapAndASuspicionDisplacesNone(t *testing.T) {
	var r Sources
	run, answer, found := restoredReader(), new(flink.SourcesObserved), time.Unix(1, 0)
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
	r, run := new(Sources), restoredReader()
	shown := func(a flink.SourcesObserved) []flink.Finding {
		run.Sources = r.Note(run, flink.JobObserved{Sources: &a}, time.Time{})
		return r.findingsIn(flink.Running)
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
