//go:build e2e && !kind

package suite

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/flink"
)

// The job's directory has only the savepoint of the edit. A start from it would write all later rows again.
func TestFailoverAsksAboutCheckpointsThatAProgramWroteElsewhere(t *testing.T) {
	env := setup(t)
	job := env.NewJob("elsewhere").Start(t)
	job.WaitCheckpoint(t)
	job.Spec.Args = append(job.Spec.Args, "--checkpoints", job.Output+"-checkpoints")
	job.Apply(t)
	job.WaitNewRun(t)
	before := job.WaitFlink(t, "committed output", func(f framework.FlinkJob) bool { return f.Checkpoints >= 2 })

	env.Crash(t, env.Clusters[0])
	framework.Pause(t, silence)
	framework.Undo(t, func() { env.Run(t, "uncordon", env.Clusters[0]) })
	env.Run(t, "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", "--wait=false")
	job.Spec.Cluster = env.Clusters[1]
	job.WaitWhy(t, "its newest state is not certain")

	why := env.Run(t, "why", job.Name)
	likeliest := regexp.MustCompile(`likeliest\s+first:\s+(\S+/chk-\d+)`).FindStringSubmatch(why)
	if likeliest == nil {
		t.Fatalf("why names no checkpoint first:\n%s", why)
	}
	env.Run(t, "restart", job.Name, "--from", likeliest[1])
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.CheckLedger(t)
}

// Only the state storage knows of the undelete. A start from the savepoint of the deletion would write all later rows again.
func TestFailoverAsksAboutAnUndeleteThatTheHubHasLost(t *testing.T) {
	env := setup(t)
	lost, target := env.Clusters[0], env.Clusters[1]
	hub, dir := host.TakeHub(t, env)
	hub.Start(t)
	job := env.NewJob("undeleted").Start(t)
	job.WaitReportedCheckpoint(t)
	backup := filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	env.Run(t, "delete", "job", job.Name, "--wait", timeout)
	env.Run(t, "undelete", job.Name, "--wait", timeout)
	job.WaitReady(t)
	before := job.WaitFlink(t, "committed output", func(f framework.FlinkJob) bool { return f.Checkpoints >= 2 })

	undeleted := job.Metadata.UID
	back := env.Crash(t, lost)
	hub.Signal(t, syscall.SIGKILL)
	_ = hub.Wait() // it was killed
	framework.Must(t, os.RemoveAll(filepath.Join(dir, "store")))
	hub.Run(t, "restore", backup)
	hub.Start(t)
	framework.Pause(t, 3*silence) // a hub that has just started gives its agents longer
	env.Run(t, "recover", "skip", lost)
	env.Run(t, "failover", lost, "--to", target, "--confirm-it-is-down", "--wait=false")
	job.Spec.Cluster = target
	job.WaitWhy(t, "another job has begun from its state")

	env.Run(t, "restart", job.Name, "--from", newestOfContinuation(t, env.Run(t, "why", job.Name)))
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.CheckLedger(t)

	t.Log("The cluster returns after all, and its job gets the name back")
	back()
	env.Run(t, "delete", "job", job.Name, "--policy", "cancel")
	framework.Eventually(t, "the undeleted job", func(ctx context.Context) error {
		have, err := env.Client.Job(ctx, job.Name)
		return framework.Unless(have.Metadata.UID == undeleted, err, "the name belongs to %s", have.Metadata.UID)
	})
}

// newestOfContinuation finds the newest checkpoint as a person would: in the directory of the uid that the record has.
func newestOfContinuation(t *testing.T, why string) (newest string) {
	t.Helper()
	named := regexp.MustCompile(`file:(\S+)/\w+/fences/continued`).FindStringSubmatch(why)
	if named == nil {
		t.Fatalf("why names no record:\n%s", why)
	}
	uid, err := os.ReadFile(strings.TrimPrefix(named[0], "file:"))
	framework.Must(t, err)
	complete, err := filepath.Glob(filepath.Join(named[1], string(uid), "t*/r*/checkpoints/*/chk-*/_metadata"))
	framework.Must(t, framework.Unless(len(complete) > 0, err, "job %s has no checkpoint", uid))
	number := func(metadata string) int64 {
		n, _ := flink.CheckpointID(filepath.Dir(metadata))
		return n
	}
	return "file://" + filepath.Dir(slices.MaxFunc(complete, func(a, b string) int { return cmp.Compare(number(a), number(b)) }))
}
