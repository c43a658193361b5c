//go:build e2e && kind

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestNodesDrainEndsAndTheJobGoesOnElsewhere(t *testing.T) {
	job := setup(t).NewJob("drained").Start(t)
	job.WaitCheckpoint(t)
	node := kube.Pod(t, job, framework.TaskManager).Node
	kube.Drain(t, node)
	job.WaitReported(t)
	for _, pod := range kube.Pods(t, job, framework.AllRoles) {
		if pod.Node != kube.OtherWorker(node) {
			t.Errorf("after the drain of %s, the job has %+v", node, pod)
		}
	}
	job.CheckLedger(t)
}
