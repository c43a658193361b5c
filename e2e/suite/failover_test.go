//go:build e2e

package suite

import (
	"context"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// silence is how long the hub must not have heard of a cluster until it accepts a failover.
const silence = 32 * time.Second

// The lost cluster is only cut off and writes on, so rows may repeat. None may be missing.
func TestFailover(t *testing.T) {
	env := setup(t)
	lost := env.Clusters[0]
	job := env.NewJob("failover").Start(t)
	before := job.WaitCheckpoint(t)

	heal := env.Partition(t, lost)
	job.CheckUndisturbed(t, before, silence)
	uncordon := failOver(t, env, job, job.Flink(t))
	job.WaitProcesses(t, lost, 2)
	heal()
	job.WaitProcesses(t, lost, 0)

	if !testing.Short() { // the job returns by its manifest
		uncordon()
		job.Spec.Cluster = lost
		framework.Eventually(t, "the cluster to report its clean-up", func(ctx context.Context) error {
			_, err := env.Client.Run(ctx, job.Manifest(), "apply", "-f", "-")
			return err
		})
		env.RunWith(t, job.Manifest(), "apply", "-f", "-", "--wait", timeout)
		waitMoved(t, job, lost)
	}
	job.Suspend(t)
	checkNoGaps(t, job)
}

// failOver declares the first cluster lost. The job must continue in the second one from its newest checkpoint.
func failOver(t *testing.T, env *framework.Env, job *framework.Job, before framework.FlinkJob) (uncordon func()) {
	t.Helper()
	uncordon = framework.Undo(t, func() { env.Run(t, "uncordon", env.Clusters[0]) })
	env.Run(t, "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", timeout)
	job.Spec.Cluster = env.Clusters[1]
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	return uncordon
}

func checkNoGaps(t *testing.T, job *framework.Job) {
	t.Helper()
	report := job.Ledger(t)
	if report.Rows == 0 || report.Gaps+report.Violations > 0 {
		t.Errorf("output is missing or wrong: %s", report)
	}
	t.Logf("%d of %d rows were written twice", report.Repeats, report.Rows)
}
