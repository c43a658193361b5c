//go:build e2e

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// A job with a refused edit is drained and then fails over. The version that ran continues each time.
func TestRunningVersionMoves(t *testing.T) {
	env := setup(t)
	first, second := env.Clusters[0], env.Clusters[1]
	job := env.NewJob("fallback").Start(t)
	env.RunWith(t, job.Manifest(), "apply", "-f", "-", "--settled", timeout)
	good, generation := job.Spec, job.Status.ObservedGeneration
	waitRefused := func(cluster string) {
		t.Helper()
		job.Wait(t, "running the good version in "+cluster, func(o framework.Object) bool {
			s := o.Status
			return s.Cluster == cluster && s.State == "Running" && s.Situation == "PreflightRefused" &&
				s.ObservedGeneration == generation && strings.Contains(s.Message, "NoSuchMain")
		})
	}

	job.Spec.Class = "com.example.NoSuchMain"
	job.Apply(t)
	waitRefused(first)
	uncordon := framework.Undo(t, func() { env.Run(t, "uncordon", first) })
	env.Run(t, "drain", first, "--to", second, timeout)
	waitRefused(second)
	if out := env.RunWith(t, job.Manifest(), "apply", "-f", "-"); !strings.Contains(out, "unchanged") || !strings.Contains(out, "stays in "+second) {
		t.Errorf("apply of the file that names the drained cluster: %s", out)
	}
	uncordon()

	job.Spec.Cluster = second
	job.CheckFromSavepoint(t)
	before := job.WaitCheckpoint(t)
	heal := env.Partition(t, second)
	job.CheckUndisturbed(t, before, silence)
	framework.Undo(t, func() { env.Run(t, "uncordon", second) })
	env.Run(t, "failover", second, "--to", first, "--confirm-it-is-down", timeout)
	waitRefused(first)
	heal()
	job.WaitProcesses(t, second, 0)

	run := job.Status.Run
	env.Run(t, "rollback", job.Name, "--wait", timeout)
	job.Spec = good
	if job.WaitReady(t); job.Status.Run != run {
		t.Errorf("the rollback replaced run %d by run %d", run, job.Status.Run)
	}
	job.CheckLedger(t)
}
