package watch

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func answerReading(reads flink.Reads) *flink.SourcesObserved {
	source := capturing("orders")
	source.Reads, source.FirstRead.Kind = reads, flink.FirstRead
	return &flink.SourcesObserved{All: []flink.SourceObserved{source}}
}

func TestOnlyAFirstReadThatCanLeaveRowsIsAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		reads             flink.Reads
		followsBrokenRead bool
		findings          int
	}{
		"the first attempt":          {flink.Reads{Attempts: 1, Sinks: "copy"}, false, 0},
		"a restart in the run":       {flink.Reads{Attempts: 2, Sinks: "copy"}, false, 1},
		"a new run":                  {flink.Reads{Attempts: 1, Sinks: "copy"}, true, 1},
		"a new run with a position":  {flink.Reads{Sinks: "copy"}, true, 0},
		"sinks with transactions":    {flink.Reads{Attempts: 2}, true, 0},
		"a source that retracts":     {flink.Reads{Attempts: 2, Sinks: "copy", Retracts: true}, true, 0},
		"an old slot at a new start": {flink.Reads{Attempts: 1, Sinks: "copy", LeftOldRows: true}, false, 0},
	} {
		var r Sources
		run := restoredReader()
		run.Sources.FollowsBrokenRead = c.followsBrokenRead
		r.takeAnswer(run, answerReading(c.reads), time.Unix(1, 0))
		if got := r.findings(); len(got) != c.findings {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestTheFindingOfARereadIsNewOnlyAfterAnotherAttempt(t *testing.T) {
	var r Sources
	run, now := restoredReader(), time.Unix(0, 0)
	expect := func(step string, a *flink.SourcesObserved, since int64) {
		t.Helper()
		now = now.Add(time.Second)
		r.takeAnswer(run, a, now)
		run.Sources.Begun = true
		if got := r.findings(); len(got) != 1 || got[0].Since.Unix() != since || got[0].Origin != "copy" || got[0].Table != "orders" {
			t.Fatalf("%s: %+v", step, got)
		}
	}
	expect("a second attempt", answerReading(flink.Reads{Attempts: 2, Sinks: "copy"}), 1)
	expect("the same answer", answerReading(flink.Reads{Attempts: 2, Sinks: "copy"}), 1)
	expect("a third attempt", answerReading(flink.Reads{Attempts: 3, Sinks: "copy"}), 3)
	expect("a new JobManager", &flink.SourcesObserved{}, 4)
	expect("its next answer", &flink.SourcesObserved{}, 4)

	anew := answerReading(flink.Reads{Attempts: 1, Sinks: "copy", LeftOldRows: true})
	anew.All[0].Anew = true
	r.takeAnswer(Reader{}, anew, now)
	if got := r.findings(); got != nil {
		t.Errorf("after restart --empty: %+v", got)
	}
}

func TestOldRowsThatWereLeftAreAFindingInTheNextRunToo(t *testing.T) {
	var r Sources
	r.takeAnswer(restoredReader(), answerReading(flink.Reads{Attempts: 2, Sinks: "copy", Retracts: true}), time.Unix(1, 0))
	r.takeAnswer(restoredReader(), answerReading(flink.Reads{Sinks: "copy", LeftOldRows: true}), time.Unix(2, 0))
	if got := r.findings(); len(got) != 1 {
		t.Errorf("the findings are %+v", got)
	}
}
