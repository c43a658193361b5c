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

// withinGrace is well below the five minutes after which evicted pods are killed.
const withinGrace = 4 * time.Minute

// startOnOneWorker starts a job with all its pods on the first worker.
func startOnOneWorker(t *testing.T, job *framework.Job) (node string) {
	t.Helper()
	node = kube.Workers()[0]
	uncordon := kube.Cordon(t, kube.OtherWorker(node))
	job.Start(t).WaitCheckpoint(t)
	uncordon()
	return node
}

// drainWithinGrace drains a node, whose pods must leave by themselves.
func drainWithinGrace(t *testing.T, node string) (uncordon func()) {
	t.Helper()
	began := time.Now()
	uncordon = kube.Drain(t, node)
	if took := time.Since(began); took > withinGrace {
		t.Fatalf("the drain of %s took %s: its pods were killed", node, took)
	}
	return uncordon
}

// checkNoFailure checks that a job has no failure in its history, and returns that.
func checkNoFailure(t *testing.T, env *framework.Env, job *framework.Job) string {
	t.Helper()
	job.WaitReported(t)
	history := env.Run(t, "describe", "job", job.Name)
	if !strings.Contains(history, "Failures, newest last\nnone") || strings.Contains(history, "Failing") {
		t.Errorf("%s is said to have failed:\n%s", job.Name, history)
	}
	return history
}

func TestNodesDrainReplacesTheRunWithASavepoint(t *testing.T) {
	env := setup(t)
	job := env.NewJob("drained")
	node := startOnOneWorker(t, job)
	for range byLength(1, 2) {
		uncordon := drainWithinGrace(t, node)
		job.WaitNewRun(t)
		job.CheckFromSavepoint(t)
		if history := checkNoFailure(t, env, job); !strings.Contains(history, "moved off node "+node) {
			t.Errorf("the timeline does not name node %s", node)
		}
		uncordon()
		node = kube.OtherWorker(node)
	}
	job.CheckLedger(t)
}

func TestNodesDrainDuringARest(t *testing.T) {
	job := newQuietJob(t)
	node := startOnOneWorker(t, job.Job)
	job.copiesARow(t)
	job.WaitRest(t, restInterval)
	began := time.Now()
	drainWithinGrace(t, node)
	job.WaitNewRun(t)
	t.Logf("the next run works %s after the drain began", time.Since(began).Round(time.Second))
	job.CheckFromSavepoint(t)
	job.copiesARow(t)
	checkNoFailure(t, job.env, job.Job)
}

// Without an agent, Flink's own pods take over, and Flink has no exception to count.
func TestNodesDrainWithoutTheAgent(t *testing.T) {
	env := setup(t)
	job := env.NewJob("alone")
	node := startOnOneWorker(t, job)
	start := env.StopAgent(t, job.Spec.Cluster)

	before := job.WaitCheckpoint(t)
	drainWithinGrace(t, node)
	job.WaitRecovered(t, before)

	before = job.WaitCheckpoint(t)
	kube.Evict(t, kube.Pod(t, job, framework.TaskManager))
	job.WaitFlink(t, "a handover", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores }).CheckContinues(t, before)
	kube.Pod(t, job, framework.TaskManager)

	start()
	checkNoFailure(t, env, job)
	job.CheckLedger(t)
}

// An evicted pod counts against the quota, so its replacement can only follow it.
func TestNodesDrainInAFullQuota(t *testing.T) {
	env := setup(t)
	job := env.NewJob("cramped")
	node := startOnOneWorker(t, job)
	kube.FillQuota(t, job.Spec.Cluster)
	kube.Kubectl(t, job.Spec.Cluster, "patch", "quota", "full", "-p", `{"spec": {"hard": {"limits.memory": "1280Mi"}}}`)
	before := job.WaitCheckpoint(t)
	drainWithinGrace(t, node)
	job.WaitRecovered(t, before)
	if history := checkNoFailure(t, env, job); !strings.Contains(history, "moved off node "+node) {
		t.Errorf("the timeline does not name node %s", node)
	}
	job.CheckLedger(t)
}

func TestNodesEvictionDoesNotDelayADeletion(t *testing.T) {
	job := setup(t).NewJob("ended").Start(t)
	job.WaitCheckpoint(t)
	kube.Evict(t, kube.Pod(t, job, framework.JobManager))
	job.Wait(t, "evicted", func(o framework.Object) bool { return o.Status.Situation == "Evicted" })
	began := time.Now()
	job.Delete(t, "cancel")
	if took := time.Since(began); took > 40*time.Second {
		t.Errorf("the deletion took %s", took)
	}
}

func TestNodesDrainTakesJobsByPriority(t *testing.T) {
	env := setup(t)
	low, high := env.NewJob("turn"), env.NewJob("turn")
	// On two cores, two starts in a row can take longer than the default grace allows, and the second job would hand over.
	grace := func(seconds int) map[string]any { return map[string]any{"evictionGraceSeconds": seconds} }
	t.Cleanup(func() { kube.UpgradeAgent(t, low.Spec.Cluster, map[string]any{"flink": grace(300)}) })
	changeFlinkValues(t, low.Spec.Cluster, grace(600))
	startOnOneWorker(t, low)
	node := startOnOneWorker(t, high)
	if high.Metadata.UID < low.Metadata.UID { // it would go first without a priority, too
		low, high = high, low
	}
	high.Spec.Extra = "  priority: 10"
	high.Apply(t)
	high.WaitReady(t)
	kube.FillQuota(t, low.Spec.Cluster)
	kube.Kubectl(t, low.Spec.Cluster, "patch", "quota", "full", "-p", `{"spec": {"hard": {"limits.memory": "3840Mi"}}}`) // three runs
	kube.Drain(t, node)
	var started []time.Time
	for _, job := range []*framework.Job{high, low} {
		job.WaitNewRun(t)
		started = append(started, job.CheckFromSavepoint(t).Started)
		checkNoFailure(t, env, job)
	}
	if !slices.IsSortedFunc(started, time.Time.Compare) {
		t.Errorf("the job with the higher priority went second: %v", started)
	}
}

// A JVM that does not react to SIGTERM does not get the grace of an eviction.
func TestNodesHungPodIsKilledEarly(t *testing.T) {
	job := setup(t).NewJob("hung").Start(t)
	before := job.WaitCheckpoint(t)
	pod := kube.Pod(t, job, framework.JobManager)
	kube.Kubectl(t, job.Spec.Cluster, "exec", pod.Name, "-c", "jobmanager", "--", "sh", "-c", "kill -STOP -1")
	began := time.Now()
	kube.Evict(t, pod)
	framework.Eventually(t, "the end of "+pod.Name, func(context.Context) error {
		isListed := slices.ContainsFunc(kube.Pods(t, job, framework.JobManager), func(p kind.Pod) bool { return p.Name == pod.Name })
		return framework.Unless(!isListed, nil, "it is still listed")
	})
	if took := time.Since(began); took > 2*time.Minute {
		t.Errorf("the pod stayed for %s", took)
	}
	job.WaitRecovered(t, before)
	job.CheckLedger(t)
}

func TestNodesEvictionThatCannotSucceedSaysWhenTheJobStops(t *testing.T) {
	env := setup(t)
	job := env.NewJob("blocked").Start(t)
	job.WaitCheckpoint(t)
	evicted := kube.Pod(t, job, framework.TaskManager)
	t.Run("while a policy refuses pods", func(t *testing.T) {
		plantRefusingPolicy(t, job.Spec.Cluster)
		kube.Evict(t, evicted)
		job.WaitWhy(t, "The job stops at")
		job.Wait(t, "in need of a person", func(o framework.Object) bool { return o.Status.Has("Stalled") })
		why := env.Run(t, "why", job.Name)
		if t.Log(why); !strings.Contains(why, "cost-center") {
			t.Error("`why` does not quote the policy")
		}
	})
	job.Wait(t, "well again", func(o framework.Object) bool { return o.Ready() && o.Status.Situation == "InSync" })
	if kube.Pod(t, job, framework.TaskManager).Name == evicted.Name {
		t.Errorf("%s has not left", evicted.Name)
	}
	checkNoFailure(t, env, job)
	job.CheckLedger(t)
}

func TestNodesThirdEvictionGetsNoSecondFlink(t *testing.T) {
	env := setup(t)
	job := env.NewJob("packed").Start(t)
	for range 2 {
		job.WaitCheckpoint(t)
		kube.Evict(t, kube.Pod(t, job, framework.TaskManager))
		job.WaitNewRun(t)
	}
	waitFenced(t, job)
	before, run := job.WaitCheckpoint(t), job.Status.Run
	kube.Evict(t, kube.Pod(t, job, framework.TaskManager))
	job.WaitFlink(t, "a handover", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores }).CheckContinues(t, before)
	checkNoFailure(t, env, job)
	if job.Status.Run != run {
		t.Errorf("run %d has replaced run %d", job.Status.Run, run)
	}
	job.CheckLedger(t)
}
