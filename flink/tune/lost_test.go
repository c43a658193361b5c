package tune_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func TestAnAgentWithoutRecordsKeepsTheOverridesOfTheRunThatItFinds(t *testing.T) {
	j := newJob(t, nil)
	j.Memory, j.Order.Term = plan.Memory{Lost: true}, 1
	runs := j.Order.Spec.With(flink.FieldParallelism, "8").With(flink.SettingField("a.b"), "c")
	j.Seen.Runs = []flink.RunObserved{{
		Run: flink.Run{Term: 1, Run: 3}, JobManager: flink.Process{State: flink.ProcessRunning},
		Launch: &flink.Launch{Generation: j.Order.Generation, Spec: runs},
	}}
	if got := j.look().Overrides; !flink.SameRun(j.Order.Spec.Tuned(got), runs) {
		t.Errorf("the run would be replaced: overrides %+v", got)
	}
}

func TestAnAgentWithoutRecordsTakesTheOverridesOfTheRestart(t *testing.T) {
	j := newJob(t, nil)
	j.Memory, j.Seen.Runs, j.Order.Term = plan.Memory{Lost: true}, nil, 1
	j.look()
	j.Memory.Lost, j.Memory.Refused = false, &plan.RefusedRecord{Generation: j.Order.Generation, Reason: flink.ReasonRecordLost}
	j.look()
	j.Order.Restart, j.Order.Overrides = 1, []flink.Override{{Field: flink.FieldParallelism, Spec: "2", Value: "8"}}
	if got := j.look().Overrides; j.Order.Spec.Tuned(got).Parallelism != 8 {
		t.Errorf("overrides %+v", got)
	}
}
