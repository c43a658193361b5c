package plan

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

func TestASlotThatIsAheadIsAGapOnlyIfTheJobGoesBack(t *testing.T) {
	first, second := flink.Run{Term: 1, Run: 1}, flink.Run{Term: 1, Run: 2}
	gap := flink.Finding{Kind: flink.RowsSkipped, Cause: flink.CauseSlotAhead, Origin: "orders"}
	answer := &flink.SourcesObserved{All: []flink.SourceObserved{{Operator: "Source: orders[1]", Gap: gap, Position: "a"}}}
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
		p, run := new(ledger), new(RunRecord)
		p.m.Snapshot, p.m.Sources.Furthest = c.newest, c.furthest
		run.Run, run.Intended = flink.Run{Term: 1, Run: 3}, c.from
		run.Sources.GoesBack = p.goesBack(run)
		if p.noteSources(run, flink.JobObserved{Sources: answer}); len(p.m.Sources.Skips) != c.gaps {
			t.Errorf("%s: %+v", name, p.m.Sources.Skips)
		}
	}
}

func TestWhichRunFollowsABrokenRead(t *testing.T) {
	ended := func(kind EndKind, sources RunSources) *RunRecord {
		c := &RunRecord{End: &End{Kind: kind}, Sources: sources}
		c.Seen = kind != EndAbandoned
		return c
	}
	for name, c := range map[string]struct {
		before        *RunRecord
		term, restart int32
		from          string
		want          bool
	}{
		"a new job":                      {nil, 1, 0, "", false},
		"a move":                         {nil, 2, 0, "/stop/savepoint-1", false},
		"a failover":                     {nil, 2, 0, "/t1/chk-3", true},
		"a failover without state":       {nil, 2, 0, "", true},
		"a stop":                         {ended(EndStopped, RunSources{}), 1, 0, "/stop/savepoint-1", false},
		"a lost JobManager":              {ended(EndLost, RunSources{}), 1, 0, "", true},
		"a cancel":                       {ended(EndCanceled, RunSources{}), 1, 0, "/t1/chk-3", true},
		"a cancel after the read":        {ended(EndCanceled, RunSources{HasReadTables: true}), 1, 0, "/t1/chk-3", false},
		"restart --empty":                {ended(EndLost, RunSources{}), 1, 1, "", false},
		"a run that never had a job":     {ended(EndAbandoned, RunSources{}), 1, 0, "", false},
		"such a run after a broken read": {ended(EndAbandoned, RunSources{FollowsBrokenRead: true}), 1, 0, "", true},
	} {
		p, run := new(ledger), &RunRecord{Run: flink.Run{Term: c.term}, Restart: c.restart}
		p.m.Current, run.Intended = c.before, c.from
		p.m.History = history.With(p.m.History, history.NewStart(c.restart, flink.FromNothing, flink.IntentByPerson))
		if got := p.followsBrokenRead(run); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
