package kube

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

func TestWhichPodMayHoldALease(t *testing.T) {
	acquired := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	before, after := metav1.NewTime(acquired.Add(-time.Minute)), metav1.NewTime(acquired.Add(time.Minute))
	since := func(at metav1.Time) corev1.ContainerState {
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: at}}
	}
	until := func(at metav1.Time) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: at}}
	}
	for name, tt := range map[string]struct {
		created   metav1.Time
		now, last corev1.ContainerState
		want      bool
	}{
		"it runs, or its node is silent":  {created: before, now: since(before), want: true},
		"its start is not reported yet":   {created: before, want: true},
		"its restart is not reported yet": {created: before, last: until(before), want: true},
		"its end has no time":             {created: before, now: until(metav1.Time{}), want: true},
		"it was killed":                   {created: before, now: until(after)},
		"it waits for its restart":        {created: before, last: until(after)},
		"it was restarted":                {created: before, now: since(after), last: until(after)},
		"it replaces the holder":          {created: after},
	} {
		pod := &corev1.Pod{CreationTimestamp: tt.created}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: render.JobManager, State: tt.now, LastTerminationState: tt.last}, {Name: "sidecar", State: since(after)},
		}
		if got := mayHold(pod, acquired); got != tt.want {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
}
