package flink_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAJobTakesWhatItMayGrowToOfTheQuota(t *testing.T) {
	rules := []flink.HealingRule{{Set: flink.HealingValues{Parallelism: 6}}, {Set: flink.HealingValues{JobManagerMemory: "3Gi"}}}
	for name, c := range map[string]struct {
		edit func(*flink.Spec)
		gib  int64
	}{
		"as it is":      {func(*flink.Spec) {}, 1 + 2*2},
		"suspended":     {func(s *flink.Spec) { s.State = flink.StateSuspended }, 0},
		"autoscaled":    {func(s *flink.Spec) { s.Autoscale = flink.Autoscale{MaxParallelism: 8, MaxMemory: "4Gi"} }, 1 + 4*4},
		"only advised":  {func(s *flink.Spec) { s.Autoscale = flink.Autoscale{MaxParallelism: 8, Mode: flink.TuningAdvise} }, 1 + 2*2},
		"with rules":    {func(s *flink.Spec) { s.Healing.Rules = rules }, 3 + 3*2},
		"rules are off": {func(s *flink.Spec) { s.Healing = flink.Healing{Mode: flink.TuningOff, Rules: rules} }, 1 + 2*2},
		"shared":        {func(s *flink.Spec) { s.ShareWith = "small" }, 3},
	} {
		s := flink.Spec{
			Parallelism: 3, JobManager: flink.Resources{Memory: "1Gi"}, TaskManager: flink.TaskManager{Resources: flink.Resources{Memory: "2Gi"}, Slots: 2},
		}
		c.edit(&s)
		if got := s.QuotaMemory(nil); got != c.gib<<30 {
			t.Errorf("%s: %d MiB, want %d GiB", name, got>>20, c.gib)
		}
	}
}
