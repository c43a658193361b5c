//go:build e2e

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestUpgrade(t *testing.T) {
	job := setup(t).NewJob("upgrade").WithFlinkDefaults().Start(t)
	for _, job.Spec.Switch = range byLength([]string{"warm"}, []string{"warm", "cold", "cold", "warm"}) { // each up and down
		job.WaitCheckpoint(t)
		job.Spec.Rescale()
		job.Upgrade(t)
	}
	job.CheckLedger(t)
}

func TestUpgradeWithoutSavepoint(t *testing.T) {
	env := setup(t)
	job := env.NewJob("last-state").Start(t)

	before := job.WaitCheckpoint(t)
	env.Run(t, "restart", job.Name, "--no-savepoint")
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)

	before = job.WaitCheckpoint(t)
	job.Spec.UpgradeMode = "last-state"
	job.Spec.Rescale()
	job.Apply(t)
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)

	job.Spec.UpgradeMode = "savepoint"
	job.CheckLedger(t)
}

func TestUpgradeThatDropsStateNeedsConsent(t *testing.T) {
	job := setup(t).NewJob("unclaimed").WithFlinkDefaults().Start(t)
	before := job.WaitCheckpoint(t)

	job.Spec.Args = append(job.Spec.Args, "--uid", "recount")
	job.Apply(t)
	waitRefused(t, job, "--state empty")
	job.CheckUndisturbed(t, before, 0)

	job.Spec.Extra = "  allowNonRestoredState: true"
	job.Upgrade(t)
}

func TestUpgradeIsCheckedBesideTheJob(t *testing.T) {
	env := setup(t)
	job := env.NewJob("checked").WithFlinkDefaults().Start(t)
	before, good := job.WaitCheckpoint(t), job.Spec
	for _, c := range []struct {
		says string
		code int
		edit func(*framework.Spec)
	}{
		{"The new version starts beside the old one, and ", 1, (*framework.Spec).Rescale},
		{"com.example.Missing", 2, func(s *framework.Spec) { s.Class = "com.example.Missing" }},
		{"no file system for an address", 2, func(s *framework.Spec) { s.Extra = `  stateStorage: {root: "hdfs://localhost/state"}` }},
	} {
		job.Spec = good
		c.edit(&job.Spec)
		if code := env.RunFails(t, c.says, job.Manifest(), "diff", "--check", "-f", "-", timeout); code != c.code {
			t.Errorf("%s: exit code %d, want %d", c.says, code, c.code)
		}
		if job.Refresh(t); !job.Ready() || job.Metadata.Generation != 1 {
			t.Errorf("%s: the check changed the job: %+v", c.says, job.Object)
		}
		job.CheckUndisturbed(t, before, 0)
	}
}

// waitRefused waits until the agent has refused the newest spec for a cause, and keeps an older one running.
func waitRefused(t *testing.T, job *framework.Job, cause string) {
	t.Helper()
	job.Wait(t, "refused for "+cause, func(o framework.Object) bool {
		return o.Status.Situation == "PreflightRefused" && strings.Contains(o.Status.Message, cause)
	})
	if s := job.Status; s.State != "Running" || s.Has("Ready") {
		t.Fatalf("want Running and not Ready after a refusal, got %+v", s)
	}
}
