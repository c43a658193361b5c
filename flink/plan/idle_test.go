package plan

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

func TestARunIsAskedForIdleStateEverMoreRarely(t *testing.T) {
	asked := func(c RunRecord, answer flink.IdleState) (checkpoints []int64) {
		for c.Checkpoint.ID = 10; c.Checkpoint.ID < 30; c.Checkpoint.ID++ {
			if c.wantsIdleState() {
				checkpoints = append(checkpoints, c.Checkpoint.ID)
				(*watch.Idle)(&c.Idle).Note(&answer, c.Checkpoint.ID)
			}
		}
		return checkpoints
	}
	restored := RunRecord{
		Phase:    PhaseProven,
		Intended: "s3://b/stop",
	}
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
