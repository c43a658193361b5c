//go:build e2e

package suite

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestRollback(t *testing.T) { testRollback(t, 0) }

func TestRollbackAfterCheckpointsOfTheBadVersion(t *testing.T) { testRollback(t, 500) }

// testRollback applies a version that keeps failing once it has written some rows.
func testRollback(t *testing.T, goodRows int64) {
	env := setup(t)
	job := env.NewJob("rollback").Start(t)
	job.Wait(t, "settled", func(o framework.Object) bool { return len(o.Status.SettledGenerations) > 0 })
	good, before := job.Spec, job.Status

	job.Spec.Args = append(job.Spec.Args, "--fault", "throw-always", "--fault-at", fmt.Sprint(job.Ledger(t).HighMark+goodRows))
	job.Apply(t)
	job.Wait(t, "back at the version before", func(o framework.Object) bool {
		return o.Status.Situation == "PreflightRefused" && o.Status.State == "Running" && o.Status.Run > before.Run+1
	})
	back := job.Status
	if back.ObservedGeneration != before.ObservedGeneration {
		t.Fatalf("it runs generation %d, want %d: %s", back.ObservedGeneration, before.ObservedGeneration, back.Message)
	}

	env.Run(t, "rollback", job.Name)
	job.Spec = good
	if job.WaitReady(t); job.Status.Run != back.Run {
		t.Errorf("setting the spec back replaced run %d by run %d", back.Run, job.Status.Run)
	}
	job.CheckLedger(t)
}
