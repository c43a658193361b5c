//go:build e2e && !kind

package suite

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/flink"
)

// The hub has not heard of the last checkpoints, nor of the run that started from them.
func TestFenceAfterARestartThatTheHubMissed(t *testing.T) {
	env := setup(t)
	job := startWithRareCheckpoints(t, env, "missed")
	heard := job.Status.Snapshot.Path
	heal := env.Partition(t, env.Clusters[0])
	job.WaitCheckpoint(t)
	job.WaitCheckpoint(t)
	job.Kill(t, framework.AllRoles, 2)
	origin, thaw := freezeBeforeFirstCheckpoint(t, env)
	if flink.SamePath(origin, heard) || flink.IsNothing(origin) {
		t.Fatalf("the second run started from %s, and the hub has heard of %s", origin, heard)
	}

	confirmFailover(t, env, job)
	if got := job.Status.Restored.Actual; !flink.SamePath(got, origin) {
		t.Errorf("it continues from %q, want %s", got, origin)
	}
	if history := env.Run(t, "describe", "job", job.Name); strings.Contains(history, "as the restart asks") {
		t.Errorf("nobody restarted it:\n%s", history)
	}
	thaw()
	waitStoppedByFence(t, env, job, env.Clusters[0])
	heal()
	job.CheckLedger(t)
}

// State that a person has given up stays given up.
func TestFenceAfterAnEmptyRestart(t *testing.T) {
	env := setup(t)
	job := startWithRareCheckpoints(t, env, "emptied")
	if origin := readOrigin(t, env, "t1/r1"); origin != flink.FromNothing {
		t.Errorf("the first run started from %q", origin)
	}
	env.Run(t, "restart", job.Name, "--empty", "--wait=false")
	origin, _ := freezeBeforeFirstCheckpoint(t, env)
	env.Partition(t, env.Clusters[0])
	if origin != flink.FromNothing {
		t.Fatalf("the second run started from %s", origin)
	}

	confirmFailover(t, env, job)
	if f := job.Flink(t); f.Restored != "" {
		t.Errorf("it continues from %s", f.Restored)
	}
}

// The restored hub knows nothing of the failover, nor of the term in which the job worked afterwards.
func TestFenceAfterARestoreOfTheHub(t *testing.T) {
	env := setup(t)
	job := env.NewJob("restored")
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	backup := filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	heal := env.Partition(t, env.Clusters[0])
	confirmFailover(t, env, job)
	job.WaitCheckpoint(t)
	last := job.WaitCheckpoint(t)
	waitStoppedByFence(t, env, job, env.Clusters[0])
	lostTerm := termOfCheckpoints(t, env, last)
	env.Crash(t, env.Clusters[1])
	host.RestoreHub(t, env, backup, env.Clusters[1])
	heal()

	job.Spec.Cluster = env.Clusters[0]
	job.WaitWhy(t, "waterwheel restart JOB")
	env.Run(t, "restart", job.Name, "--wait=false")
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, last)
	if term := termOfCheckpoints(t, env, job.WaitCheckpoint(t)); term <= lostTerm {
		t.Errorf("it runs in term %d, and ran in term %d in the lost cluster", term, lostTerm)
	}
	job.CheckLedger(t)
}

// startWithRareCheckpoints starts a job whose runs work for a while before their first checkpoint. The hub knows one.
func startWithRareCheckpoints(t *testing.T, env *framework.Env, name string) *framework.Job {
	t.Helper()
	job := env.NewJob(name)
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "interval: 1s", "interval: 15s", 1)
	job.Spec.Extra = "  flinkConfiguration: {execution.checkpointing.min-pause: 15s}\n" // also before the first one
	waitFenced(t, job.Start(t))
	job.Wait(t, "reported with a checkpoint", func(o framework.Object) bool { return o.Status.Snapshot.Path != "" })
	return job
}

// freezeBeforeFirstCheckpoint freezes the first cluster when the job of its second run has begun, and returns that run's origin.
func freezeBeforeFirstCheckpoint(t *testing.T, env *framework.Env) (origin string, thaw func()) {
	t.Helper()
	origin = readOrigin(t, env, "t1/r2")
	thaw = env.Freeze(t, env.Clusters[0])
	if found := stored(t, env, "t1/r2/checkpoints/*/chk-*/_metadata"); len(found) > 0 {
		t.Fatalf("the second run has a checkpoint already: %s", found)
	}
	return origin, thaw
}

// readOrigin waits for the record of what a run started from.
func readOrigin(t *testing.T, env *framework.Env, run string) string {
	t.Helper()
	var found []string
	framework.Eventually(t, "the origin of "+run, func(context.Context) error {
		found = stored(t, env, run+"/checkpoints/*/_origin")
		return framework.Unless(len(found) == 1, nil, "there are %q", found)
	})
	text, err := os.ReadFile(found[0])
	framework.Must(t, err)
	return string(text)
}

// confirmFailover fails the first cluster over as soon as the hub accepts that.
func confirmFailover(t *testing.T, env *framework.Env, job *framework.Job) {
	t.Helper()
	framework.Eventually(t, "the hub to accept the failover", func(ctx context.Context) error {
		_, err := env.Client.Run(ctx, "", "failover", env.Clusters[0], "--to", env.Clusters[1], "--confirm-it-is-down", "--wait=false")
		return err
	})
	waitFailedOver(t, job, env.Clusters[1])
}

// termOfCheckpoints is the term in whose directory a Flink job writes its checkpoints.
func termOfCheckpoints(t *testing.T, env *framework.Env, f framework.FlinkJob) int32 {
	t.Helper()
	found := stored(t, env, "t*/r*/checkpoints/"+f.ID)
	if len(found) != 1 {
		t.Fatalf("Flink job %s has the directories %q", f.ID, found)
	}
	_, part, _ := flink.PartOf(found[0])
	return flink.Stored{Name: part}.Term()
}
