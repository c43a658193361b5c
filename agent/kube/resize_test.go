//go:build apiserver

package kube_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARescaledRunKeepsItsSize(t *testing.T) {
	c := newCluster(t)
	a := c.agent(c.config())
	made := launchOf(uid(1), 1)
	has := func(what string, want flink.Launch) {
		t.Helper()
		c.eventually(what, func() string {
			o, _ := a.look(made.Run)
			if o.Launch == nil || o.Launch.Spec.Parallelism != want.Spec.Parallelism || o.Launch.Generation != want.Generation {
				return fmt.Sprintf("launch %+v", o.Launch)
			}
			if o.TaskManagersAlive() != int(want.Spec.TaskManagers()) || o.Memory != want.Spec.MemoryBytes() || len(o.Drift) != 0 {
				return fmt.Sprintf("%d TaskManagers, %d bytes, drift %v", o.TaskManagersAlive(), o.Memory, o.Drift)
			}
			return ""
		})
	}
	a.ensure(made)
	before := c.versions()

	grown := made
	grown.Spec.Slots = 8
	a.ensure(grown)
	has("TaskManagers are added", grown)
	workers := render.TaskManagerName(made.Run)
	for object, version := range c.versions() {
		if (before[object] != version) != (object == "*v1.Deployment "+workers) {
			t.Errorf("%s: was %s, is %s", object, before[object], version)
		}
	}

	rescaled := made
	rescaled.Spec.Parallelism, rescaled.Generation = 8, 4
	a.ensure(rescaled)
	a = c.agent(c.config())
	has("another agent finds the new size", rescaled)

	patch := []byte(`{"spec":{"replicas":2}}`)
	if _, err := c.admin.AppsV1().Deployments(c.namespace).Patch(t.Context(), workers, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		t.Fatal(err)
	}
	c.eventually("the size of the anchor is drift now", func() string {
		if o, _ := a.look(made.Run); len(o.Drift) == 0 {
			return "no drift"
		}
		return ""
	})
	a.ensure(rescaled)
	has("it is put back", rescaled)

	a.ensure(made)
	has("it returns to its first size", made)
}
