//go:build e2e && kind

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// While the storage is down, a job that lives is as silent as one that is dead.
func TestFenceWaitsOutTheStorage(t *testing.T) {
	env := setup(t)
	job := env.NewJob("storage")
	job.Spec.Extra = autoFailover
	waitFenced(t, job.Start(t))
	job.WaitCheckpoint(t)
	lives := func(o framework.Object) bool { return strings.HasPrefix(o.Status.Failover.Sign, "still running") }

	heal := env.Partition(t, env.Clusters[0])
	job.Wait(t, "seen to live", lives)
	start := kube.StopStorage(t)
	framework.Pause(t, 3*failoverAfter)
	if job.Refresh(t); lives(job.Object) {
		t.Errorf("without a storage, the sign is %q", job.Status.Failover.Sign)
	}
	start()
	job.Wait(t, "seen to live again", lives)
	framework.Pause(t, failoverAfter)
	heal()

	checkStayed(t, env, job)
	job.CheckLedger(t)
}
