//go:build apiserver

package kube_test

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// runOn does for the pods of a run what scheduler and kubelet do.
func (c *cluster) runOn(node string, run flink.Run, pods int) {
	c.t.Helper()
	c.eventually("the pods of the run", func() string {
		if n := len(c.pods(run)); n != pods {
			return fmt.Sprint(n)
		}
		return ""
	})
	api := c.admin.CoreV1().Pods(c.namespace)
	for _, pod := range c.pods(run) {
		bind := &corev1.Binding{Name: pod.Name, Target: corev1.ObjectReference{Kind: "Node", Name: node}}
		if err := api.Bind(c.t.Context(), bind, metav1.CreateOptions{}); err != nil {
			c.t.Fatal(err)
		}
		pod.ResourceVersion = ""
		pod.Status.Phase = corev1.PodRunning
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: pod.Spec.Containers[0].Name, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
		}}
		if _, err := api.UpdateStatus(c.t.Context(), &pod, metav1.UpdateOptions{}); err != nil {
			c.t.Fatal(err)
		}
	}
}

func TestReplacementsAreWithheldWhileEvictedPodsStay(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	a := c.agent(c.config())
	l := launchOf(uid(1), 1)
	l.Spec.Parallelism, l.Spec.TaskManager.Slots = 2, 1
	a.ensure(l)
	node := &corev1.Node{Name: c.namespace}
	if _, err := c.admin.CoreV1().Nodes().Create(t.Context(), node, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	c.runOn(node.Name, l.Run, 3)
	var evicted string
	for _, pod := range c.pods(l.Run) {
		if pod.Labels[render.LabelComponent] == render.TaskManager {
			evicted = pod.Name
		}
	}
	if err := c.admin.CoreV1().Pods(c.namespace).Delete(t.Context(), evicted, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	sees := func(what string, departure flink.Departure, pods int) {
		t.Helper()
		c.eventually(what, func() string {
			o, _ := a.look(l.Run)
			e := o.Eviction
			if e == nil || e.Node != node.Name || e.Deadline.Sub(e.Since) != 5*time.Minute || e.Replacements != (departure != flink.DepartStay) {
				return fmt.Sprintf("eviction %+v", e)
			}
			if o.Departure != departure || len(o.Drift) > 0 || len(o.TaskManagers) != pods || o.TaskManagers[0].Waiting+o.TaskManagers[1].Waiting != "" {
				return fmt.Sprintf("departure %q, drift %v, TaskManagers %+v", o.Departure, o.Drift, o.TaskManagers)
			}
			return ""
		})
	}
	order := func(d flink.Departure) {
		t.Helper()
		for range 2 {
			if err := a.OrderDeparture(t.Context(), l.Run, d); err != nil {
				t.Fatal(err)
			}
		}
	}
	sees("the evicted pod works beside its replacement", "", 3)
	order(flink.DepartStay)
	a.ensure(l)
	sees("the replacement is gone", flink.DepartStay, 2)
	a = c.agent(c.config())
	sees("another agent finds the order", flink.DepartStay, 2)
	order(flink.DepartWhenReplaced)
	sees("a replacement comes again", flink.DepartWhenReplaced, 3)
}
