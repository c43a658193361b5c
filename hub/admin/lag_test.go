package admin

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestTheMessageSaysWhenMaxLagIsExceeded(t *testing.T) {
	advice := []flink.Decision{
		{By: flink.ByAutoscale, Outcome: flink.Advised, Why: "Add nodes", EndedAt: time.Unix(1, 0)},
		{By: flink.ByAutoscale, Outcome: flink.Advised, Why: "Add partitions"},
	}
	for _, c := range []struct {
		spec      flink.Autoscale
		now       flink.Figures
		decisions []flink.Decision
		want      string
	}{
		{flink.Autoscale{}, flink.Figures{LagSeconds: 900}, nil, "Running"},
		{flink.Autoscale{MaxParallelism: 8}, flink.Figures{LagSeconds: 60}, advice, "Running"},
		{
			flink.Autoscale{MaxParallelism: 8},
			flink.Figures{LagSeconds: 90, LagAtLeast: true},
			advice,
			"Running. The job is at least 1m30s behind its sources: maxLag of 1m0s is exceeded. Add partitions",
		},
		{
			flink.Autoscale{Mode: flink.TuningOff, MaxLag: "30s"},
			flink.Figures{LagSeconds: 30.2},
			nil,
			"Running. The job is 31s behind its sources: maxLag of 30s is exceeded",
		},
	} {
		if got := withLag("Running", c.spec, c.now, c.decisions); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
