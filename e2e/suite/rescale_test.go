//go:build e2e

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// rescaleInPlace gives a job another parallelism, which must not bring a new run.
func rescaleInPlace(t *testing.T, job *framework.Job, parallelism int) {
	t.Helper()
	waitFenced(t, job) // its sinks are known then
	run := job.Status.Run
	job.Spec.Parallelism = parallelism
	job.Apply(t)
	job.WaitReady(t)
	if f := job.WaitCheckpoint(t); job.Status.Run != run || f.Parallelism != parallelism {
		t.Fatalf("run %d has parallelism %d, want run %d with %d: %s", job.Status.Run, f.Parallelism, run, parallelism, job.Status.Message)
	}
}

func TestRescaleInPlace(t *testing.T) {
	env := setup(t)
	job := env.NewJob("rescaled").Start(t)
	rescaleInPlace(t, job, 2)
	job.WaitProcesses(t, job.Spec.Cluster, 3)

	before := job.WaitCheckpoint(t)
	job.Kill(t, framework.JobManager, 1)
	job.WaitRecovered(t, before)
	job.WaitFlink(t, "two tasks again", func(f framework.FlinkJob) bool { return f.Running && f.Parallelism == 2 })

	job.Spec.Parallelism = 1
	job.Upgrade(t)
	job.WaitProcesses(t, job.Spec.Cluster, 2)
	job.Suspend(t)
	job.CheckLedger(t)
}

// The TaskManager has two slots. Going down, the remaining task must end the transactions of the other one.
func TestKafkaRescaledInPlace(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	to := func(parallelism int) func(*testing.T) {
		return func(t *testing.T) { rescaleInPlace(t, p.job, parallelism) }
	}
	p.through(t, to(2), to(1), to(3))
}
