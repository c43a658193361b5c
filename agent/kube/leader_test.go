package kube

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

var (
	electedRun = flink.Run{UID: "1", Term: 1, Run: 1}
	electedAt  = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
)

// jobManagerAt is a JobManager's pod that has run since before the election. Its name is its address.
func jobManagerAt(ip string, changes ...func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{Name: ip, UID: types.UID(ip), Labels: render.Selector(electedRun, render.JobManager)}
	p.Spec.NodeName, p.Status.PodIP = "n1", ip
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: render.JobManager, Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(electedAt.Add(-time.Minute))}},
	}}
	for _, change := range changes {
		change(p)
	}
	return p
}

func beingDeleted(p *corev1.Pod) {
	p.DeletionTimestamp = new(metav1.NewTime(time.Now().Add(time.Hour)))
}

func onSilentNode(p *corev1.Pod) {
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
}

func killedAfter(d time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		s := &p.Status.ContainerStatuses[0]
		s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			StartedAt: s.State.Running.StartedAt, FinishedAt: metav1.NewTime(electedAt.Add(d)),
		}}
	}
}

// leaseHeldAt was last renewed a minute after the election.
func leaseHeldAt(host string) *corev1.ConfigMap {
	record := fmt.Sprintf(`{"holderIdentity": "a", "acquireTime": %q, "renewTime": %q}`,
		electedAt.Format(time.RFC3339), electedAt.Add(time.Minute).Format(time.RFC3339))
	return &corev1.ConfigMap{
		Name: render.LeaderConfigMap(electedRun), Annotations: map[string]string{leaderAnnotation: record},
		Data: map[string]string{leaderKey: "0f6c,pekko.tcp://flink@" + host + ":6123/user/rpc/resourcemanager_0"},
	}
}

func TestWhichJobManagerLeads(t *testing.T) {
	const first, second = "10.0.0.1", "10.0.0.2"
	for name, tt := range map[string]struct {
		lease    string
		pods     []*corev1.Pod
		want     string
		stranded int
	}{
		"the younger one has the lease": {lease: second, pods: []*corev1.Pod{jobManagerAt(first), jobManagerAt(second)}, want: second},
		"IPv6":                          {lease: "[fd00:0:0:0:0:0:0:2]", pods: []*corev1.Pod{jobManagerAt("fd00::1"), jobManagerAt("fd00::2")}, want: "fd00::2"},
		"the holder is being deleted":   {lease: first, pods: []*corev1.Pod{jobManagerAt(first, beingDeleted), jobManagerAt(second)}, want: first},
		"the holder was killed":         {lease: first, pods: []*corev1.Pod{jobManagerAt(first, killedAfter(time.Minute)), jobManagerAt(second)}, want: second},
		"the holder may work on its silent node": {
			lease: first, pods: []*corev1.Pod{jobManagerAt(first, beingDeleted, onSilentNode), jobManagerAt(second)}, want: first,
		},
		"it has lost the lease there": {
			lease: second, pods: []*corev1.Pod{jobManagerAt(first, beingDeleted, onSilentNode), jobManagerAt(second)}, want: second, stranded: 1,
		},
		"without a lease the job stays on the silent node": {
			pods: []*corev1.Pod{jobManagerAt(first, beingDeleted, onSilentNode), jobManagerAt(second)}, want: first,
		},
	} {
		x := &seen{run: electedRun, pods: tt.pods}
		if tt.lease != "" {
			kept, _ := keysAlone(leaseHeldAt(tt.lease))
			x.ha = []*corev1.ConfigMap{kept.(*corev1.ConfigMap)}
		}
		new(space).setStrandedAside([]*seen{x})
		leader, standbys := x.leaderAndStandbys(x.processes(nil, render.JobManager, 1))
		if leader.ID != tt.want || len(x.stranded) != tt.stranded || len(standbys) != 1-tt.stranded {
			t.Errorf("%s: %s leads, with %d standbys and %d stranded pods", name, leader.ID, len(standbys), len(x.stranded))
		}
	}
}

func TestWhenALeaseIsReleasedBesideAStandby(t *testing.T) {
	const holder = "10.0.0.1"
	standby := jobManagerAt("10.0.0.2")
	for name, tt := range map[string]struct {
		pod                 *corev1.Pod
		atOnce, whenOverdue bool
	}{
		"the holder runs":                      {pod: jobManagerAt(holder)},
		"its node is silent":                   {pod: jobManagerAt(holder, beingDeleted, onSilentNode)},
		"it was killed":                        {pod: jobManagerAt(holder, killedAfter(time.Minute)), atOnce: true, whenOverdue: true},
		"the lease was renewed after its end":  {pod: jobManagerAt(holder, killedAfter(time.Second)), whenOverdue: true},
		"the lease was acquired after its end": {pod: jobManagerAt(holder, killedAfter(-time.Second))},
		"its pod is gone":                      {pod: jobManagerAt("10.0.0.3"), whenOverdue: true},
	} {
		lease, pods := leaseHeldAt(holder), []*corev1.Pod{standby, tt.pod}
		if atOnce, whenOverdue := isOrphaned(lease, pods, false), isOrphaned(lease, pods, true); atOnce != tt.atOnce || whenOverdue != tt.whenOverdue {
			t.Errorf("%s: released at once %t, when a renewal is overdue %t", name, atOnce, whenOverdue)
		}
	}
}

func TestAPodStaysStrandedWhenItsNodeComesBack(t *testing.T) {
	var stranded strandedPods
	const ip = "10.0.0.1"
	if stranded.has(jobManagerAt(ip, beingDeleted)) || stranded.has(jobManagerAt(ip, onSilentNode)) {
		t.Error("a pod is stranded although it is only deleted, or its node only silent")
	}
	if !stranded.has(jobManagerAt(ip, beingDeleted, onSilentNode)) || !stranded.has(jobManagerAt(ip, beingDeleted)) {
		t.Error("a deleted pod is not stranded while its node is silent, or after that")
	}
	neverStarted := jobManagerAt("10.0.0.2", beingDeleted)
	neverStarted.Status = corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Reason: "DeletionByTaintManager"}}}
	overdue := jobManagerAt("10.0.0.3")
	overdue.DeletionTimestamp = new(metav1.NewTime(time.Now().Add(-time.Hour)))
	if !stranded.has(neverStarted) || !stranded.has(overdue) {
		t.Error("a pod that never started on a tainted node is not stranded, or one long after its grace")
	}
}

func TestAnEvictionByATaintMayFollowASilence(t *testing.T) {
	const ip = "10.0.0.1"
	byTaint := func(p *corev1.Pod) {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: corev1.DisruptionTarget, Reason: "DeletionByTaintManager"})
	}
	earlier := func(p *corev1.Pod) { p.DeletionGracePeriodSeconds = new(int64(2 * 3600)) }
	for name, tt := range map[string]struct {
		pod             *corev1.Pod
		wasSilent, want bool
	}{
		"a taint of a node that answers": {pod: jobManagerAt(ip, beingDeleted, byTaint)},
		"a drain before the watch":       {pod: jobManagerAt(ip, beingDeleted, earlier)},
		"a taint before the watch":       {pod: jobManagerAt(ip, beingDeleted, byTaint, earlier), want: true},
		"a taint of a node that is back": {pod: jobManagerAt(ip, beingDeleted, byTaint), wasSilent: true, want: true},
	} {
		s := &space{stranded: strandedPods{watchedSince: time.Now(), uids: map[types.UID]bool{ip: tt.wasSilent}}}
		x := &seen{
			run: electedRun, anchor: &corev1.ConfigMap{}, ha: []*corev1.ConfigMap{leaseHeldAt(ip)},
			pods: []*corev1.Pod{tt.pod, jobManagerAt("10.0.0.2")},
		}
		s.setStrandedAside([]*seen{x})
		if e := x.eviction(); e == nil || e.MayFollowSilence != tt.want {
			t.Errorf("%s: the eviction is %+v", name, e)
		}
	}
}
