//go:build e2e

package suite

import (
	"path"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// takeSavepoint returns the name and the path of a new savepoint.
func takeSavepoint(t *testing.T, env *framework.Env, job *framework.Job) (name, uri string) {
	t.Helper()
	uri = strings.TrimSpace(env.Run(t, "snapshot", "create", job.Name, timeout))
	return "savepoints/" + path.Base(path.Dir(uri)), uri
}

func TestSnapshotsThatOthersNeedStay(t *testing.T) {
	env := setup(t)
	job := env.NewJob("needed").Start(t)
	job.WaitCheckpoint(t)
	first, uri := takeSavepoint(t, env, job)
	second, _ := takeSavepoint(t, env, job)

	archive := job.Output + "-archive"
	env.Run(t, "snapshot", "export", job.Name, first, "--to", archive, timeout)
	env.RunFails(t, "already holds a snapshot", "", "snapshot", "export", job.Name, second, "--to", archive, timeout)
	env.Run(t, "snapshot", "export", job.Name, first, "--to", archive, timeout) // so the archive is still the first

	fork := env.NewJob("fork")
	fork.Spec.Cluster, fork.Spec.State, fork.Spec.Extra = env.Clusters[1], "suspended", `  startFrom: {snapshot: "`+uri+`"}`
	fork.Apply(t)
	env.RunFails(t, fork.Name+" starts from it", "", "snapshot", "delete", job.Name, first)

	before := job.WaitCheckpoint(t)
	takeSavepoint(t, env, job)
	env.Run(t, "restart", job.Name, "--no-savepoint")
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.WaitCheckpoint(t)
	env.Run(t, "snapshot", "delete", job.Name, second, timeout)
	job.CheckLedger(t)
}

func TestACutOffClusterSparesItsSuccessor(t *testing.T) {
	env := setup(t)
	job := env.NewJob("successor")
	job.Spec.Extra = "  snapshots: {every: 1m, keep: 1}"
	job.Spec.JavaOptions = append(job.Spec.JavaOptions, "-Dwaterwheel.fence=off") // so the job goes on in the first cluster
	before := job.Start(t).WaitCheckpoint(t)
	heal := env.Partition(t, env.Clusters[0])
	job.CheckUndisturbed(t, before, silence)
	failOver(t, env, job, job.Flink(t))
	job.Suspend(t)

	framework.Pause(t, 150*time.Second) // two more savepoints are due in the first cluster
	job.Resume(t)
	job.CheckFromSavepoint(t)
	heal()
	job.WaitProcesses(t, env.Clusters[0], 0)
	job.Suspend(t)
	if report := job.Ledger(t); report.Repeats == 0 || report.Gaps+report.Violations > 0 {
		t.Errorf("without a fence, rows are repeated and none is missing; got %s", report)
	}
}
