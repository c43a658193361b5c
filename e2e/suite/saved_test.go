//go:build e2e && kind

package suite

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

func TestRecoveryFindsTheSavepointOfAStopThatNeverFinished(t *testing.T) {
	env := setup(t)
	job := env.NewJob("saved")
	usual := job.Spec.Args
	startSlowToStop(t, job)
	loseTheRunAfterItsSavepoint(t, env, job, func() {
		job.Spec.State = "suspended"
		job.Apply(t)
	})
	job.WaitStopped(t, "Suspended")
	t.Logf("suspended with the %s %s", job.Status.Snapshot.Kind, job.Status.Snapshot.Path)

	job.Spec.Args, job.Spec.State = usual, "running"
	job.Apply(t)
	job.WaitReady(t)
	job.CheckLedger(t)
}

func TestMoveFindsTheSavepointOfAStopThatNeverFinished(t *testing.T) {
	env := setup(t)
	job := env.NewJob("saved")
	startSlowToStop(t, job)
	loseTheRunAfterItsSavepoint(t, env, job, func() {
		env.Run(t, "move", job.Name, "--to", env.Clusters[1], "--wait=false")
	})
	waitMoved(t, job, env.Clusters[1])
	job.CheckLedger(t)
}

// startSlowToStop starts a job that takes long for a savepoint, and long to finish after it.
func startSlowToStop(t *testing.T, job *framework.Job) {
	t.Helper()
	job.Spec.Args = append(job.Spec.Args, "--snapshot-ms", "15000", "--close-ms", "60000")
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "interval: 3s", "interval: 30s", 1)
	job.Start(t).WaitCheckpoint(t)
}

// loseTheRunAfterItsSavepoint has the savepoint of a stop commit while the agent is away, and all pods die before the job has
// finished. They find no node until the run is over, so no JobManager of it can tell of that savepoint. From the checkpoint before
// it, the job would write rows twice.
func loseTheRunAfterItsSavepoint(t *testing.T, env *framework.Env, job *framework.Job, stop func()) {
	t.Helper()
	cluster, pods := job.Spec.Cluster, kind.Selector(job.Metadata.UID, framework.AllRoles)
	var uncordons []func()
	for _, node := range kube.Workers() {
		uncordons = append(uncordons, kube.Cordon(t, node))
	}
	dirs := config.Dirs(env.StateRoot, fleet.Tenant, flink.Run{UID: job.Metadata.UID, Term: 1, Run: job.Status.Run})
	waitForFile := func(what, dir, pattern string) {
		framework.Eventually(t, what, func(context.Context) error {
			found, err := filepath.Glob(filepath.Join(env.Path(t, dir), pattern))
			return framework.Unless(len(found) > 0, err, "there is none")
		})
	}

	stop()
	waitForFile("the announcement of the stop", dirs.Checkpoints, "*/_stopping-*")
	startAgent := env.StopAgent(t, cluster)
	waitForFile("the savepoint", dirs.Savepoints, "*/*/_metadata")
	framework.Pause(t, 5*time.Second) // the sink commits
	_, err := kube.Node(cluster).Kill(t.Context(), fleet.JobNamespace, kind.Selector(job.Metadata.UID, framework.JobManager))
	framework.Must(t, err)
	kube.Kubectl(t, cluster, "delete", "pods", "-l", pods, "--force", "--grace-period=0")
	startAgent()
	job.WaitUpTo(t, 5*time.Minute, "past the end of its run", func(o framework.Object) bool {
		stopped := o.Status.State == "Suspended" || o.Status.Cluster != cluster
		return stopped || strings.Contains(o.Status.Message, "in the state storage")
	})
	for _, uncordon := range uncordons {
		uncordon()
	}
}
