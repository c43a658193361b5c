//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
)

func jobWithSecret(t *testing.T, env *framework.Env, name string) *framework.Job {
	t.Helper()
	env.RunWith(t, "first", "secret", "set", "pw")
	job := env.NewJob(name)
	job.Spec.Extra = "  env: [{name: P, sealed: pw}]"
	return job
}

func TestFailoverWithASecretToALaterClusterAndToItsReplacement(t *testing.T) {
	env := setup(t)
	job := jobWithSecret(t, env, "sealed").Start(t)
	job.WaitCheckpoint(t)
	lost := env.Clusters[0]
	env.Crash(t, lost)
	later := host.AddCluster(t, env, lost)
	says(t, env.Run(t, "secret", "list"), "could not fail over to "+later)
	says(t, env.RunWith(t, "second", "secret", "set", "pw"), job.Name+" configured")
	env.Run(t, "failover", lost, "--to", later, "--confirm-it-is-down", timeout)
	job.Spec.Cluster = later
	job.WaitReady(t)
	job.WaitCheckpoint(t)

	env.Crash(t, later)
	framework.Pause(t, silence)
	host.ReplaceAgent(t, env, later)
	job.WaitWhy(t, "cluster "+later+" was replaced")
	job.WaitWhy(t, "`waterwheel secret set pw`")
	t.Log(env.Run(t, "why", job.Name))
	says(t, env.RunWith(t, "third", "secret", "set", "pw", "--wait", timeout), job.Name+" configured")
	job.WaitReady(t)
	job.WaitCheckpoint(t)
	t.Log(env.Run(t, "secret", "list"), env.Run(t, "history", job.Name))
	job.CheckLedger(t)
}

func TestRecoveryOfASecretAndAJarAfterARestore(t *testing.T) {
	env := setup(t)
	backup := filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	job := jobWithSecret(t, env, "restored")
	located := fmt.Sprintf("uri: %q, sha256: %q", job.Spec.Jar, job.Spec.SHA256)
	env.RunWith(t, strings.Replace(job.Manifest(), located, "file: "+strings.TrimPrefix(job.Spec.Jar, "file://"), 1), "apply", "-f", "-", "--wait", timeout)
	job.WaitReady(t)
	job.WaitCheckpoint(t)
	host.LoseJars(t, env)
	host.RestoreHub(t, env, backup)
	framework.Eventually(t, "the restored job", func(ctx context.Context) error {
		open, err := env.Client.Run(ctx, "", "recover")
		return framework.Unless(strings.Contains(open, "waterwheel secret set pw"), err, "it says %s", open)
	})
	job.WaitReady(t)
	t.Log(env.Run(t, "recover"))
	env.Run(t, "delete", "job", job.Name, "--wait", timeout)
	env.Run(t, "undelete", job.Name, "--wait", timeout)
	job.WaitReady(t)
	job.WaitCheckpoint(t)
	job.CheckLedger(t)
}
