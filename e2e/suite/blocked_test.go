//go:build e2e

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// A failover is blocked first by its spec and then by its snapshot. The commands that `why` prints end both.
func TestFailoverThatIsBlocked(t *testing.T) {
	env := setup(t)
	lost, target := env.Clusters[0], env.Clusters[1]
	job := env.NewJob("blocked")
	job.Spec.Settle = "1h" // the target would start a version that has settled in place of the bad spec
	job.Start(t)
	job.WaitCheckpoint(t)
	job.Suspend(t)
	savepoint, class := job.Status.Snapshot.Path, job.Spec.Class

	heal := env.Partition(t, lost)
	framework.Pause(t, silence)
	framework.Undo(t, func() { env.Run(t, "uncordon", lost) })
	reconnect := env.Partition(t, target) // so that it first sees the bad spec
	env.Run(t, "failover", lost, "--to", target, "--confirm-it-is-down", "--wait=false")
	job.Spec.State, job.Spec.Class = "running", "org.example.Missing"
	env.RunWith(t, job.Manifest(), "apply", "-f", "-")
	reconnect()
	job.WaitWhy(t, "`waterwheel edit JOB`")

	env.Run(t, "restart", job.Name, "--from", savepoint+"-absent")
	job.Spec.Class = class
	env.RunWith(t, job.Manifest(), "apply", "-f", "-")
	job.WaitWhy(t, "-absent")
	job.WaitWhy(t, "`waterwheel restart JOB --from PATH`")

	env.Run(t, "restart", job.Name, "--from", savepoint, "--wait", timeout)
	job.Spec.Cluster = target
	job.WaitReady(t)
	job.CheckFromSavepoint(t)
	heal()
	job.CheckLedger(t)
}
