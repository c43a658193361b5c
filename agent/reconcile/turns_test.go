package reconcile

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func TestJobsOfOneNodeTakeTurnsByPriority(t *testing.T) {
	evictedFrom := func(node string, next *plan.RunRecord) plan.Memory {
		current := &plan.RunRecord{Phase: plan.PhaseProven}
		current.Eviction = plan.EvictionRecord{Since: time.Unix(1, 0), Node: node, Way: plan.ByNextRun}
		return plan.Memory{Current: current, Next: next}
	}
	var all turns
	all.set("a", 0, evictedFrom("n1", nil))
	all.set("b", 0, evictedFrom("n1", nil))
	all.set("urgent", 9, evictedFrom("n1", nil))
	all.set("begun", -1, evictedFrom("n1", new(plan.RunRecord)))
	all.set("elsewhere", 99, evictedFrom("n2", nil))
	all.set("done", 99, evictedFrom("n1", nil))
	all.set("done", 99, plan.Memory{})
	for uid, want := range map[string]flink.Turn{
		"urgent": {Replacing: 1}, "a": {Waiting: 1, Replacing: 1}, "b": {Waiting: 2, Replacing: 1}, "elsewhere": {}, "done": {},
	} {
		if got := all.turn(uid); got != want {
			t.Errorf("%s: %+v, want %+v", uid, got, want)
		}
	}
}
