//go:build e2e && !kind

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The first checkpoint is slow, so that it commits only when the agent has stopped.
func TestRecoveryFindsCheckpointsThatAProgramWroteElsewhereUnseen(t *testing.T) {
	env := setup(t)
	job := env.NewJob("elsewhere")
	chosen := job.Output + "-checkpoints"
	job.Spec.Args = append(job.Spec.Args, "--checkpoints", chosen, "--snapshot-ms", "10000")
	job.Start(t)

	start := env.StopAgent(t, job.Spec.Cluster)
	before := job.WaitFlink(t, "committed output", func(f framework.FlinkJob) bool { return f.Checkpoints >= 2 })
	job.Kill(t, framework.AllRoles, 2)
	start()

	job.WaitRecovered(t, before)
	if restored := job.Flink(t).Restored; !strings.HasPrefix(restored, framework.NormalPath(chosen)) {
		t.Errorf("the job continues from %s, want a checkpoint in %s", restored, chosen)
	}
	job.WaitReported(t)
	job.CheckLedger(t)
}
