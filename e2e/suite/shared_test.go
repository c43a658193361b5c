//go:build e2e

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Jobs in one Flink do not notice each other's edits, and each comes back from its own checkpoint.
func TestSharedFlink(t *testing.T) {
	env := setup(t)
	jobs := []*framework.Job{env.NewJob("small"), env.NewJob("small"), env.NewJob("small")}
	first, cluster := jobs[0], env.Clusters[0]
	for _, job := range jobs {
		job.Spec.Extra = "  shareWith: small"
		job.Apply(t)
	}
	before := map[*framework.Job]framework.FlinkJob{}
	waitTogether := func(processes int) {
		for _, job := range jobs {
			if job.WaitReady(t); job.Status.Links.FlinkUI != first.Status.Links.FlinkUI {
				t.Fatalf("%s runs at %s, %s at %s", job.Name, job.Status.Links.FlinkUI, first.Name, first.Status.Links.FlinkUI)
			}
			before[job] = job.WaitCheckpoint(t)
		}
		first.WaitProcesses(t, cluster, processes)
	}
	waitTogether(1 + len(jobs))

	first.Spec.Rescale()
	first.Upgrade(t)
	for _, job := range jobs[1:] {
		job.Refresh(t)
		job.CheckUndisturbed(t, before[job], 0)
	}
	waitTogether(2 + len(jobs))

	first.Kill(t, framework.JobManager, 1)
	for _, job := range jobs {
		job.WaitNewRun(t)
		job.CheckFromCheckpoint(t, before[job])
	}
	for _, job := range jobs {
		job.Delete(t, "savepoint")
		framework.Must(t, job.Ledger(t).Err())
	}
	first.WaitProcesses(t, cluster, 0)
}
