package plan

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARunIsAskedForIdleStateEverMoreRarely(t *testing.T) {
	asked := func(c RunRecord, answer flink.IdleState) (checkpoints []int64) {
		for c.Checkpoint.ID = 10; c.Checkpoint.ID < 30; c.Checkpoint.ID++ {
			if c.wantsIdleState() {
				checkpoints = append(checkpoints, c.Checkpoint.ID)
				c.Idle.recordAnswer(&answer, c.Checkpoint.ID)
			}
		}
		return checkpoints
	}
	restored := RunRecord{Phase: PhaseProven}
	restored.Intended = "s3://b/stop"
	sql := restored
	sql.Spec.SQL = "INSERT INTO t SELECT 1"
	for name, c := range map[string]struct{ got, want []int64 }{
		"an open answer": {asked(restored, flink.IdleState{}), []int64{10, 11, 13, 17, 25}},
		"a final answer": {asked(restored, flink.IdleState{Final: true}), []int64{10}},
		"an empty start": {asked(RunRecord{Phase: PhaseProven}, flink.IdleState{}), nil},
		"SQL":            {asked(sql, flink.IdleState{}), nil},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: asked at checkpoints %v, want %v", name, c.got, c.want)
		}
	}
}

func TestIdleStateIsNamedByWhatIsKnown(t *testing.T) {
	for want, operator := range map[string]flink.IdleOperator{
		"Map no longer names its state basket. ":                       {Name: "Map", States: "basket", Abandoned: true},
		"Map no longer names its state basket, and cart started empty": {Name: "Map", States: "basket", Added: "cart", Abandoned: true},
		"in Map, the new state cart started empty beside basket":       {Name: "Map", States: "basket", Added: "cart"},
	} {
		var w IdleWatch
		w.recordAnswer(&flink.IdleState{Operators: []flink.IdleOperator{operator}}, 1)
		w.recordAnswer(&flink.IdleState{}, 2)
		if got := w.words(); !strings.Contains(got, want) {
			t.Errorf("the message ends with %q, want %q in it", got, want)
		}
	}
}
