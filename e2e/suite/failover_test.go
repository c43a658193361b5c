//go:build e2e

package suite

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// silence is how long the hub must not have heard of a cluster until it accepts a failover.
const silence = 32 * time.Second

// The lost cluster is only cut off. The plan shows that, and the fence stops the job there.
func TestFailover(t *testing.T) {
	env := setup(t)
	lost := env.Clusters[0]
	job := env.NewJob("failover").Start(t)
	waitFenced(t, job) // the agent reports that a moment after the start
	before := job.WaitCheckpoint(t)

	heal := env.Partition(t, lost)
	job.CheckUndisturbed(t, before, silence)
	waitWitness(t, env, job, "still running, last sign ")
	job.CheckUndisturbed(t, before, 0)
	uncordon := failOver(t, env, job, job.Flink(t))
	job.WaitProcesses(t, lost, 0)
	heal()

	if !testing.Short() { // the job returns by its manifest
		uncordon()
		job.Spec.Cluster = lost
		applyAfterPartition(t, env, job)
		env.RunWith(t, job.Manifest(), "apply", "-f", "-", "--wait", timeout)
		waitMoved(t, job, lost)
	}
	job.CheckLedger(t)
}

// applyAfterPartition applies the job's manifest until its cluster takes it. Before that cluster is connected again, the
// job stays where it is, and until the cluster has reported its clean-up, the hub refuses.
func applyAfterPartition(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	framework.Eventually(t, job.Spec.Cluster+" to take "+job.Name, func(ctx context.Context) error {
		out, err := env.Client.Run(ctx, job.Manifest(), "apply", "-f", "-")
		return framework.Unless(!strings.Contains(out, "The job stays in "), err, "apply says: %s", out)
	})
}

// waitWitness asks for the plan of a failover until the second cluster has read a sign of the job in the state storage.
func waitWitness(t *testing.T, env *framework.Env, job *framework.Job, want string) {
	t.Helper()
	framework.Eventually(t, "a plan with the job's sign", func(ctx context.Context) error {
		plan, _ := env.Client.Run(ctx, "", "failover", env.Clusters[0], "--to", env.Clusters[1]) // fails, since it is not confirmed
		job.Refresh(t)
		witnessed := strings.HasPrefix(job.Status.Failover.Sign, want) && strings.Contains(plan, job.Name+": "+want)
		return framework.Unless(witnessed && strings.Contains(plan, ". It has a fence. "), nil, "the plan is: %s", plan)
	})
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
