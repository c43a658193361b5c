//go:build e2e

package suite

import (
	"fmt"
	"io/fs"
	"os"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestSuspendResumeAndDelete(t *testing.T) {
	env := setup(t)
	job := env.NewJob("suspend").Start(t)
	job.CheckLedger(t)
	job.Resume(t)
	job.WaitCheckpoint(t)

	job.Delete(t, "savepoint")
	if n, err := env.Processes(t.Context(), job.Spec.Cluster, job.FlinkUID); n != 0 || err != nil {
		t.Errorf("the deleted job has %d processes: %v", n, err)
	}
	pattern := fmt.Sprintf("default/%s/savepoints/t1-r%d-*/savepoint-*/_metadata", job.Metadata.UID, job.Status.Run)
	if found, err := fs.Glob(os.DirFS(env.Path(t, env.StateRoot)), pattern); len(found) != 1 {
		t.Errorf("want one savepoint of the last run, got %q, %v", found, err)
	}
	framework.Must(t, job.Ledger(t).Err())
}

func TestBoundedJobRunsOnce(t *testing.T) {
	job := setup(t).NewJob("bounded")
	job.Spec.Args = append(job.Spec.Args, "--n", "300")
	job.Apply(t)
	job.WaitStopped(t, "Finished")

	job.Spec.Rescale()
	job.Apply(t)
	job.Wait(t, "edited", func(o framework.Object) bool { return o.Status.RecordedGeneration == 2 })
	job.WaitStopped(t, "Finished")
	if report := job.Ledger(t); job.Status.Run != 1 || report.Rows != 300 || report.Err() != nil {
		t.Errorf("the job ran %d times and wrote %s", job.Status.Run, report)
	}
}

// A sink drops the transactions of the savepoint that it starts from. The warning stays until a run starts without loss.
func TestDroppedTransactionsAreReported(t *testing.T) {
	env := setup(t)
	job := env.NewJob("fenced")
	job.Spec.Args = []string{"--transactions", "fenced"}
	job.Start(t)

	env.Run(t, "restart", job.Name, "--wait", timeout)
	job.WaitUpTo(t, time.Minute, "warned of", func(o framework.Object) bool { return o.Ready() && o.Status.Has("PossibleLoss") })
	job.WaitWhy(t, "could not commit 1 committable of savepoint-")
	job.WaitWhy(t, "transactions: Committer")

	run := job.Status.Run
	env.KillAgent(t, job.Spec.Cluster)
	job.WaitAgent(t, "still warned of", func(s framework.Status) bool { return s.Has("Ready") && s.Run == run && s.Has("PossibleLoss") })

	job.Spec.Args = []string{"--transactions", "committed"}
	job.Apply(t)
	job.Wait(t, "without the warning", func(o framework.Object) bool { return o.Ready() && !o.Status.Has("PossibleLoss") })
}
