//go:build e2e

package suite

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestRecoveryFromKillsAtRandomMoments(t *testing.T) {
	job := setup(t).NewJob("kills")
	job.Spec.Parallelism = 2
	job.Start(t)
	random := rand.New(rand.NewPCG(*seed, 0))
	for range *rounds {
		before := job.WaitCheckpoint(t)
		framework.Pause(t, time.Duration(random.Int64N(int64(3*time.Second))))
		job.Kill(t, framework.AllRoles, 3)
		job.WaitRecovered(t, before)
	}
	job.CheckLedger(t)
}

func TestRecoveryOfAJobThatDiedWithoutItsAgent(t *testing.T) {
	env := setup(t)
	job := env.NewJob("orphan").Start(t)
	before := job.WaitCheckpoint(t)

	start := env.StopAgent(t, job.Spec.Cluster)
	job.Kill(t, framework.AllRoles, 2)
	start()
	job.WaitRecovered(t, before)
	job.WaitReported(t)
	job.CheckLedger(t)
}
