//go:build e2e

package suite

import (
	"strconv"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestMove(t *testing.T) {
	env := setup(t)
	job := env.NewJob("move").WithFlinkDefaults().Start(t)
	for i := range byLength(1, *rounds) {
		job.WaitCheckpoint(t)
		to := env.Clusters[(i+1)%2]
		env.Run(t, "move", job.Name, "--to", to, timeout)
		waitMoved(t, job, to)
	}
	job.CheckLedger(t)
}

func TestMoveSurvivesAKilledHub(t *testing.T) {
	env := setup(t)
	job := env.NewJob("move").WithFlinkDefaults().Start(t)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], "--wait=false")
	env.KillHub(t)
	waitMoved(t, job, env.Clusters[1])
	job.CheckLedger(t)
}

func TestMoveAllJobsOfADrainedCluster(t *testing.T) {
	env := setup(t)
	jobs := make([]*framework.Job, movesAtOnce+1)
	for i := range jobs {
		jobs[i] = env.NewJob("drain").WithFlinkDefaults().Start(t)
	}
	t.Cleanup(func() { env.Run(t, "uncordon", env.Clusters[0]) })
	env.Run(t, "drain", env.Clusters[0], "--to", env.Clusters[1], "--at-once", strconv.Itoa(movesAtOnce), "--timeout", "20m")
	for _, job := range jobs {
		waitMoved(t, job, env.Clusters[1])
		job.CheckLedger(t)
	}
}

// waitMoved waits until a job runs in a cluster, from the savepoint of its stop.
func waitMoved(t *testing.T, job *framework.Job, to string) {
	t.Helper()
	old := job.Status.Flink.JobID
	job.Wait(t, "moved to "+to, func(o framework.Object) bool {
		return o.Ready() && o.Status.Cluster == to && o.Status.Move.Phase == "Moved" && o.Status.Flink.JobID != old
	})
	job.Spec.Cluster = to
	job.CheckFromSavepoint(t)
	outage, err := time.ParseDuration(job.Status.Move.Outage)
	framework.Must(t, err)
	t.Logf("%s was down for %s", job.Name, outage)
}
