//go:build e2e

package suite

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Cut off from the hub, a job survives the loss of its JobManager and of its agent. An edit waits for the connection.
func TestPartition(t *testing.T) {
	env := setup(t)
	job := env.NewJob("partition").Start(t)
	before := job.WaitCheckpoint(t)
	checkUntouched := watchWorkloads(t, job)

	heal := env.Partition(t, job.Spec.Cluster)
	until := time.Now().Add(byLength(20*time.Second, 2*time.Minute))
	job.Kill(t, framework.JobManager, 1)
	job.WaitRecovered(t, before)

	job.Spec.Switch = "cold"
	job.Spec.Rescale()
	job.Apply(t)
	before = job.Flink(t)
	env.KillAgent(t, job.Spec.Cluster)
	job.CheckUndisturbed(t, before, time.Until(until))
	view := job.WaitAgent(t, "in sync", func(s framework.Status) bool { return s.Situation == "InSync" })
	if view.Hub.State == "connected" || job.Status.ObservedGeneration != 1 {
		t.Fatalf("in the partition the hub is %s and generation %d runs", view.Hub.State, job.Status.ObservedGeneration)
	}
	job.CheckUndisturbed(t, before, 0)
	checkUntouched()

	heal()
	job.WaitNewRun(t)
	job.CheckFromSavepoint(t)
	job.CheckLedger(t)
}

func TestPartitionAndKillsSpareTheOtherCluster(t *testing.T) {
	env := setup(t)
	job, bystander := env.NewJob("struck"), env.NewJob("bystander")
	bystander.Spec.Cluster = env.Clusters[1]
	job.Apply(t)
	calm := bystander.Start(t).Flink(t)
	job.WaitReady(t)
	before := job.WaitCheckpoint(t)

	heal := env.Partition(t, job.Spec.Cluster)
	job.Kill(t, framework.AllRoles, 2)
	env.KillAgent(t, job.Spec.Cluster)
	env.KillHub(t)
	heal()
	job.WaitRecovered(t, before)

	bystander.WaitReported(t)
	bystander.CheckUndisturbed(t, calm, 0)
}
