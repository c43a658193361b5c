package framework

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/jobs/ledger"
	"github.com/waterwheel-io/waterwheel/flink"
)

// WaitFlink asks the JobManager of the run last seen until ok accepts its answer.
func (j *Job) WaitFlink(t *testing.T, what string, ok func(FlinkJob) bool) (f FlinkJob) {
	t.Helper()
	waker := j.newWaker()
	Eventually(t, what+" of "+j.Name, func(ctx context.Context) (err error) {
		waker.wake(ctx)
		f, err = ReadFlink(ctx, j.env.FlinkClient(j.Spec.Cluster), j.Status)
		return Unless(ok(f), err, "Flink says %+v", f)
	})
	return f
}

// Flink is the first answer of that JobManager: on a busy machine it may miss a request.
func (j *Job) Flink(t *testing.T) FlinkJob {
	t.Helper()
	answers := 0 // the first may come from a cache that is older than the agent's report
	return j.WaitFlink(t, "an answer from Flink", func(f FlinkJob) bool { answers++; return f.Running || answers > 1 })
}

// WaitCheckpoint waits until the job has completed another checkpoint.
func (j *Job) WaitCheckpoint(t *testing.T) FlinkJob {
	t.Helper()
	before := j.Flink(t)
	return j.WaitFlink(t, "a checkpoint", func(f FlinkJob) bool { return f.Running && f.Checkpoints > 0 && f.Latest > before.Latest })
}

// WaitReportedCheckpoint waits until the hub knows of a checkpoint that has all records read so far.
func (j *Job) WaitReportedCheckpoint(t *testing.T) {
	t.Helper()
	mayHaveBegun := j.Flink(t).Latest + 1
	waker := j.newWaker()
	j.Wait(t, "reported with a new checkpoint", func(o Object) bool {
		waker.wake(t.Context())
		n, _ := flink.CheckpointID(o.Status.Snapshot.Path)
		return n > mayHaveBegun
	})
}

// checkRestored checks that Flink runs the spec's parallelism from the snapshot that the agent meant and proved.
func (j *Job) checkRestored(t *testing.T) FlinkJob {
	t.Helper()
	f, r := j.Flink(t), j.Status.Restored
	if !r.Proven || f.Restored != NormalPath(r.Intended) || f.Restored != NormalPath(r.Actual) || !f.Running || f.Parallelism != j.Spec.Parallelism {
		t.Fatalf("%s: want parallelism %d from %+v, Flink says %+v", j.Name, j.Spec.Parallelism, r, f)
	}
	return f
}

// CheckFromSavepoint checks that the run started from a savepoint.
func (j *Job) CheckFromSavepoint(t *testing.T) FlinkJob {
	t.Helper()
	f := j.checkRestored(t)
	if !strings.Contains(f.Restored, "/savepoints/") {
		t.Fatalf("%s started from %q, want a savepoint", j.Name, f.Restored)
	}
	return f
}

// CheckFromCheckpoint checks that the run started from the newest checkpoint seen of an earlier run, or a later one.
func (j *Job) CheckFromCheckpoint(t *testing.T, before FlinkJob) {
	t.Helper()
	j.checkRestored(t).CheckContinues(t, before)
}

// CheckContinues checks that Flink restored a checkpoint of a job that is not older than the newest one seen.
func (f FlinkJob) CheckContinues(t *testing.T, before FlinkJob) {
	t.Helper()
	if n, ok := flink.CheckpointID(f.Restored); !ok || n < before.Latest || flink.AddressOf(f.Restored).Dir().Name() != before.ID {
		t.Fatalf("job %s had completed checkpoint %d and came back from %q", before.ID, before.Latest, f.Restored)
	}
}

// WaitRecovered waits until the job is back from its newest checkpoint after the loss of its JobManager. It needs no hub.
func (j *Job) WaitRecovered(t *testing.T, before FlinkJob) {
	t.Helper()
	if j.env.HighAvailability {
		back := func(f FlinkJob) bool { return f.Running && f.Started.After(before.Started) && f.Restored != "" }
		j.WaitFlink(t, "the recovery", back).CheckContinues(t, before)
		return
	}
	j.WaitAgent(t, "in a new run", func(s Status) bool { return s.Has("Ready") && s.Flink.JobID != before.ID })
	j.CheckFromCheckpoint(t, before)
}

// CheckUndisturbed checks for a time that the job has run without a restart since before.
func (j *Job) CheckUndisturbed(t *testing.T, before FlinkJob, d time.Duration) {
	t.Helper()
	During(t, d, func() {
		t.Helper()
		f := j.Flink(t)
		if !f.Running || f.ID != before.ID || !f.Started.Equal(before.Started) || f.Restores != before.Restores || f.Checkpoints < before.Checkpoints {
			t.Fatalf("%s was disturbed:\nbefore %+v\nnow    %+v", j.Name, before, f)
		}
	})
}

// Ledger reads what the job has committed, and with Flink's default rolling its open files.
func (j *Job) Ledger(t *testing.T) ledger.Report {
	t.Helper()
	check := ledger.Check
	if j.rolling == RollByDefault {
		check = ledger.CheckWithOpenFiles
	}
	report, err := check(j.env.Path(t, j.Output), ledgerKeys)
	Must(t, err)
	return report
}

// CheckLedger checks that the job wrote each number exactly once. A running job first writes some more, and is then
// suspended: the files of a checkpoint become visible one by one.
func (j *Job) CheckLedger(t *testing.T) {
	t.Helper()
	if j.Spec.State == "running" {
		j.WaitCheckpoint(t)
		j.Suspend(t)
	}
	report := j.Ledger(t)
	Must(t, report.Err())
	t.Logf("%s wrote %d rows, each once", j.Name, report.Rows)
}
