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

// The savepoint of a stop commits while the agent is away, and all pods die before the job has finished. They find no node, so no
// JobManager of the run can tell of that savepoint. From the checkpoint before it, the job would write rows twice.
func TestRecoveryFindsTheSavepointOfAStopThatNeverFinished(t *testing.T) {
	env := setup(t)
	job := env.NewJob("saved")
	usual := job.Spec.Args
	job.Spec.Args = append(job.Spec.Args, "--snapshot-ms", "15000", "--close-ms", "120000")
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "interval: 3s", "interval: 30s", 1)
	job.Start(t).WaitCheckpoint(t)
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

	job.Spec.State = "suspended"
	job.Apply(t)
	waitForFile("the announcement of the stop", dirs.Checkpoints, "*/_stopping-*")
	startAgent := env.StopAgent(t, cluster)
	waitForFile("the savepoint", dirs.Savepoints, "*/*/_metadata")
	framework.Pause(t, 5*time.Second) // the sink commits
	_, err := kube.Node(cluster).Kill(t.Context(), fleet.JobNamespace, kind.Selector(job.Metadata.UID, framework.JobManager))
	framework.Must(t, err)
	kube.Kubectl(t, cluster, "delete", "pods", "-l", pods, "--force", "--grace-period=0")
	startAgent()
	job.WaitUpTo(t, 5*time.Minute, "past the end of its run", func(o framework.Object) bool {
		return o.Status.State == "Suspended" || strings.Contains(o.Status.Message, "in the state storage")
	})
	for _, uncordon := range uncordons {
		uncordon()
	}
	job.WaitStopped(t, "Suspended")
	t.Logf("suspended with the %s %s", job.Status.Snapshot.Kind, job.Status.Snapshot.Path)

	job.Spec.Args, job.Spec.State = usual, "running"
	job.Apply(t)
	job.WaitReady(t)
	job.CheckLedger(t)
}
