//go:build e2e && kind

package suite

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

const runObjects = "deployments,services,configmaps,secrets,networkpolicies"

func TestKubectlDeletesObjectsOfARun(t *testing.T) {
	env := setup(t)
	job := env.NewJob("deleted").Start(t)
	remove := func(args ...string) framework.FlinkJob {
		before := job.WaitCheckpoint(t)
		kube.Kubectl(t, job.Spec.Cluster, append([]string{"delete", "--wait=false"}, args...)...)
		return before
	}
	all := kind.Selector(job.FlinkUID, framework.AllRoles)

	start := env.StopAgent(t, job.Spec.Cluster)
	before := remove(runObjects, "-l", all)
	kube.Kubectl(t, job.Spec.Cluster, "delete", "configmaps", "-l", "waterwheel.dev/jar")
	start()
	job.WaitRecovered(t, before)
	if !testing.Short() {
		job.WaitRecovered(t, remove(runObjects, "-l", all))
		job.WaitRecovered(t, remove("pods", "-l", kind.Selector(job.FlinkUID, framework.JobManager), "--grace-period=0", "--force"))
	}
	job.CheckLedger(t)
}

// Without Flink's records, a new run finds the newest checkpoint in the state storage.
func TestKubectlDeletesFlinksRecords(t *testing.T) {
	job := setup(t).NewJob("records").Start(t)
	before := job.WaitCheckpoint(t)
	kube.Kubectl(t, job.Spec.Cluster, "delete", "--wait=false", "deployments", "-l", kind.Selector(job.FlinkUID, framework.AllRoles))
	kube.Kubectl(t, job.Spec.Cluster, "delete", "--wait=false", "configmaps", "-l", "type=flink-native-kubernetes")
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.CheckLedger(t)
}

func TestKubectlDeletesTheFlinkJobAndTheAgent(t *testing.T) {
	env := setup(t)
	job := env.NewJob("unmanaged").Start(t)
	before, cluster := job.Flink(t), job.Spec.Cluster

	kube.Kubectl(t, cluster, "-n", fleet.AgentNamespace, "delete", "wj", job.Metadata.UID)
	framework.Eventually(t, "the FlinkJob to be written again", func(ctx context.Context) error {
		name, err := kube.Node(cluster).Kubectl(ctx, "-n", fleet.AgentNamespace, "get", "wj", job.Metadata.UID, "-o", "jsonpath={.spec.name}")
		return framework.Unless(name == job.Name, err, "it names %q", name)
	})
	job.CheckUndisturbed(t, before, agentPass)

	start := env.StopAgent(t, cluster)
	job.CheckUndisturbed(t, before, byLength(0, time.Minute))
	start()
	job.WaitReported(t)
	job.CheckUndisturbed(t, before, 0)
}

func TestKubectlHoldDefersChanges(t *testing.T) {
	env := setup(t)
	job := env.NewJob("held").Start(t)
	before := job.WaitCheckpoint(t)
	annotate := func(annotation string) {
		kube.Kubectl(t, job.Spec.Cluster, "-n", fleet.AgentNamespace, "annotate", "wj", job.Metadata.UID, annotation)
	}
	annotate("waterwheel.dev/hold=yearly audit")
	release := framework.Undo(t, func() { annotate("waterwheel.dev/hold-") })
	job.Wait(t, "Held", func(o framework.Object) bool { return o.Status.Has("Held") })

	checkUntouched := watchWorkloads(t, job)
	job.Spec.State = "suspended"
	job.Apply(t)
	job.CheckUndisturbed(t, before, agentPass)
	checkUntouched()
	if said := env.Run(t, "describe", "job", job.Name); !strings.Contains(said, "yearly audit") {
		t.Errorf("describe does not give the reason of the hold:\n%s", said)
	}

	release()
	job.WaitStopped(t, "Suspended")
	job.CheckLedger(t)
}
