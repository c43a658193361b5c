package reconcile

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func evictedFrom(node string, next *plan.RunRecord) plan.Memory {
	current := &plan.RunRecord{Phase: plan.PhaseProven}
	current.Eviction = plan.EvictionRecord{Since: time.Unix(1, 0), Node: node, Way: plan.ByNextRun}
	return plan.Memory{Current: current, Next: next}
}

func withProcesses(run flink.Run, taskManagers int) flink.RunObserved {
	exists := flink.Process{State: flink.ProcessRunning}
	return flink.RunObserved{Run: run, JobManager: exists, TaskManagers: slices.Repeat([]flink.Process{exists}, taskManagers)}
}

func TestJobsOfOneNodeTakeTurnsByPriority(t *testing.T) {
	var all turns
	all.set("a", 0, evictedFrom("n1", nil), nil)
	all.set("b", 0, evictedFrom("n1", nil), nil)
	all.set("urgent", 9, evictedFrom("n1", nil), nil)
	all.set("begun", -1, evictedFrom("n1", new(plan.RunRecord)), []flink.RunObserved{withProcesses(flink.Run{}, 1)})
	all.set("elsewhere", 99, evictedFrom("n2", nil), nil)
	all.set("done", 99, evictedFrom("n1", nil), nil)
	all.set("done", 99, plan.Memory{}, nil)
	for uid, want := range map[string]flink.Turn{
		"urgent": {Replacing: 1}, "a": {Waiting: 1, Replacing: 1}, "b": {Waiting: 2, Replacing: 1}, "elsewhere": {}, "done": {},
	} {
		if got := all.turn(uid); got != want {
			t.Errorf("%s: %+v, want %+v", uid, got, want)
		}
	}
}

func TestAJobWaitsUntilTheOneBeforeItHoldsItsRoom(t *testing.T) {
	evicted, next := withProcesses(flink.Run{Run: 1}, 1), flink.Run{Run: 2}
	for name, c := range map[string]struct {
		seen []flink.RunObserved
		want flink.Turn
	}{
		"decided":       {[]flink.RunObserved{evicted}, flink.Turn{Waiting: 1, Replacing: 1}},
		"created half":  {[]flink.RunObserved{evicted, withProcesses(next, 0)}, flink.Turn{Waiting: 1, Replacing: 1}},
		"created whole": {[]flink.RunObserved{evicted, withProcesses(next, 1)}, flink.Turn{Replacing: 1}},
	} {
		var all turns
		all.set("urgent", 9, evictedFrom("n1", &plan.RunRecord{Run: next}), c.seen)
		all.set("other", 0, evictedFrom("n1", nil), nil)
		if got := all.turn("other"); got != c.want {
			t.Errorf("the urgent job's next run is %s: %+v, want %+v", name, got, c.want)
		}
	}
}
