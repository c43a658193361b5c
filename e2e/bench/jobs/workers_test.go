//go:build e2e

package jobs

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

// useOneWorker cordons the other one. Each event leaves it so, and no time is lost with bringing the pods together.
func (tr *trial) useOneWorker() {
	tr.kubectl("cordon", kube.Workers()[1])
	tr.t.Cleanup(tr.useBothWorkers)
}

func (tr *trial) useBothWorkers() { tr.kubectl(append([]string{"uncordon"}, kube.Workers()...)...) }

func (tr *trial) kubectl(args ...string) { kube.Kubectl(tr.t, tr.env.Clusters[0], args...) }

func (tr *trial) addStandby() {
	tr.standby = true
	tr.job.Spec.Extra += "  standby: true\n"
	tr.useBothWorkers()
}

func (tr *trial) waitForStandby() {
	if !tr.standby {
		return
	}
	tr.job.Wait(tr.t, "covered by its standby", func(o framework.Object) bool {
		return strings.Contains(o.Status.Message, "standby is ready") || strings.Contains(o.Status.Message, "standby covers a crash")
	})
	tr.t.Log(tr.job.Status.Message)
}

// gather brings the job's pods to one node, unless it has a standby.
func (tr *trial) gather() {
	if tr.standby {
		tr.waitForStandby()
		return
	}
	pods := kube.Pods(tr.t, tr.job, framework.AllRoles)
	if slices.ContainsFunc(pods, func(pod kind.Pod) bool { return pod.Node != pods[0].Node }) {
		drain(framework.AllRoles)(tr)
		tr.waitUntilCalm()
	}
}

// drain drains a node of the job's pods of one role.
func drain(role framework.Role) func(*trial) {
	return func(tr *trial) {
		node := kube.Pods(tr.t, tr.job, role)[0].Node
		tr.kubectl("uncordon", kube.OtherWorker(node))
		framework.Must(tr.t, kube.Customers[0].Drain(framework.Context(tr.t), node, "--pod-selector", kind.Selector(tr.job.FlinkUID, role),
			"--timeout", framework.Timeout.String()))
		tr.waitForRecovery()
	}
}

// freezeNode freezes the node of the leading JobManager until Kubernetes has replaced its pods.
func (tr *trial) freezeNode() {
	node := kube.Leader(tr.t, tr.job).Node
	tr.useBothWorkers()
	thaw := kube.FreezeNode(tr.t, node)
	tr.waitForRecovery()
	tr.waitForPods(node)
	thaw()
	if !tr.standby {
		tr.kubectl("cordon", node)
	}
}
