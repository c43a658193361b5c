package kube

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestPodRoomIsThatOfTheTightestLimit(t *testing.T) {
	taskManager := corev1.PodSpec{Containers: []corev1.Container{{
		Resources: corev1.ResourceRequirements{Requests: resourcesOf("cpu=100m,memory=1Gi"), Limits: resourcesOf("cpu=2,memory=1Gi")},
	}}}
	for _, c := range []struct {
		hard, used string
		want       flink.PodRoom
	}{
		{"limits.memory=4Gi", "limits.memory=4Gi", flink.PodRoom{}},
		{"requests.cpu=1,pods=10", "requests.cpu=700m,pods=2", flink.PodRoom{Limit: "requests.cpu of resource quota jobs", TaskManagers: 3}},
		{"requests.cpu=1,pods=4", "requests.cpu=700m,pods=2", flink.PodRoom{Limit: "pods of resource quota jobs", TaskManagers: 2}},
		{"limits.cpu=4", "limits.cpu=5", flink.PodRoom{Limit: "limits.cpu of resource quota jobs", TaskManagers: -1}},
	} {
		q := &corev1.ResourceQuota{}
		q.Name, q.Spec.Hard, q.Status.Used = "jobs", resourcesOf(c.hard), resourcesOf(c.used)
		if got := podRoomOf([]*corev1.ResourceQuota{q}, taskManager); got != c.want {
			t.Errorf("%s with %s used: %+v", c.hard, c.used, got)
		}
	}
}

func resourcesOf(list string) corev1.ResourceList {
	all := corev1.ResourceList{}
	for name, amount := range quantities(list) {
		all[corev1.ResourceName(name)] = amount
	}
	return all
}
