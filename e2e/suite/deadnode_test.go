//go:build e2e && kind

package suite

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

// Both processes are on the frozen node, so they could work together again when it comes back.
func TestNodesFrozenWithAllPods(t *testing.T) {
	env := setup(t)
	node := kube.Workers()[0]
	uncordon := kube.Cordon(t, kube.OtherWorker(node))
	job := env.NewJob("frozen").Start(t)
	job.WaitCheckpoint(t)
	uncordon()

	thaw := kube.FreezeNode(t, node)
	waitForOutput(t, job, "the freeze")
	job.WaitReported(t)
	if history := env.Run(t, "describe", "job", job.Name); !strings.Contains(history, "A node stopped answering") {
		t.Errorf("the timeline does not tell of the node:\n%s", history)
	}

	job.Spec.JavaOptions = append(job.Spec.JavaOptions, "-Dedited=true")
	job.Apply(t)
	job.WaitNewRun(t)
	job.Spec.State = "suspended"
	job.Apply(t)
	job.Wait(t, "suspended", func(o framework.Object) bool { return o.Status.State == "Suspended" })
	job.Spec.State = "running"
	job.Apply(t)
	job.WaitNewRun(t)
	stranded := slices.DeleteFunc(kube.Pods(t, job, framework.AllRoles), func(pod kind.Pod) bool { return pod.Node != node })
	if len(stranded) != 2 || job.Status.Has("Stalled") {
		t.Errorf("want two pods on %s and a healthy job, got %+v and %q", node, stranded, job.Status.Message)
	}

	before := job.WaitCheckpoint(t)
	thaw()
	job.WaitProcesses(t, job.Spec.Cluster, 2)
	job.CheckUndisturbed(t, before, 5*time.Second)
	framework.Eventually(t, "the removal of the first run", func(context.Context) error {
		left := kube.Kubectl(t, job.Spec.Cluster, "get", "configmaps,deployments", "-o", "name")
		return framework.Unless(!strings.Contains(left, job.FlinkUID+"-t1-r1"), nil, "there are %s", left)
	})
	job.CheckLedger(t)
}

func TestNodesStandbyTakesOver(t *testing.T) {
	env := setup(t)
	job := env.NewJob("standby")
	job.Spec.Extra = "  standby: true"
	job.Start(t)
	run := job.Status.Run
	waitForStandby(t, job)

	first := leadingPod(t, job)
	kube.KillPod(t, first)
	waitForOutput(t, job, "the kill")
	waitForStandby(t, job)
	second := leadingPod(t, job)
	if second.Name == first.Name {
		t.Errorf("%s leads again after its restart", first.Name)
	}

	thaw := kube.FreezeNode(t, second.Node)
	waitForOutput(t, job, "the freeze")
	if pods := kube.Pods(t, job, framework.AllRoles); len(pods) != 4 {
		t.Errorf("the job has waited for new pods: %+v", pods)
	}
	job.Wait(t, "honest about its standby", func(o framework.Object) bool {
		return o.Ready() && strings.Contains(o.Status.Message, "stopped answering") && strings.Contains(o.Status.Message, "but not the loss of node")
	})
	thaw()
	job.WaitProcesses(t, job.Spec.Cluster, 4)
	job.WaitReported(t)
	if job.Status.Run != run {
		t.Errorf("run %d has replaced run %d", job.Status.Run, run)
	}
	t.Log(env.Run(t, "describe", "job", job.Name))
	job.CheckLedger(t)
}

func waitForStandby(t *testing.T, job *framework.Job) {
	t.Helper()
	since := time.Now()
	job.Wait(t, "covered by its standby", func(o framework.Object) bool {
		return o.Status.AsOf.After(since) && strings.Contains(o.Status.Message, "standby is ready on other nodes")
	})
}

// leadingPod is the JobManager whose log the job's last status names.
func leadingPod(t *testing.T, job *framework.Job) kind.Pod {
	t.Helper()
	pods := kube.Pods(t, job, framework.JobManager)
	i := slices.IndexFunc(pods, func(pod kind.Pod) bool { return strings.Contains(job.Status.Links.Logs[0], pod.Name) })
	if i < 0 {
		t.Fatalf("the status names %q, and the JobManagers are %+v", job.Status.Links.Logs, pods)
	}
	return pods[i]
}

// waitForOutput returns when a job commits rows again after a fault that has just happened.
func waitForOutput(t *testing.T, job *framework.Job, fault string) {
	t.Helper()
	began := time.Now()
	framework.Pause(t, time.Second) // for a commit that was under way
	before := job.Ledger(t).Rows
	framework.Eventually(t, "output after "+fault, func(context.Context) error {
		return framework.Unless(job.Ledger(t).Rows > before, nil, "it still has %d rows", before)
	})
	t.Logf("%s committed rows %.1f s after %s at %s", job.Name, time.Since(began).Seconds(), fault, began.UTC().Format("15:04:05.000"))
}
