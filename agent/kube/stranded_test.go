//go:build apiserver

package kube_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// strand puts a pod of a run on a node that is silent. No kubelet ends it, so it stays listed when it is deleted.
func (c *cluster) strand(run flink.Run, component string) (name string) {
	c.t.Helper()
	ctx, core := c.t.Context(), c.admin.CoreV1()
	node := &corev1.Node{Name: "dead-" + c.namespace}
	if _, err := core.Nodes().Create(ctx, node, metav1.CreateOptions{}); err != nil {
		c.t.Fatal(err)
	}
	c.eventually("a pod of the "+component, func() string {
		for _, p := range c.pods(run) {
			if p.Labels[render.LabelComponent] == component {
				name = p.Name
				return ""
			}
		}
		return "there is none"
	})
	binding := &corev1.Binding{Name: name, Target: corev1.ObjectReference{Kind: "Node", Name: node.Name}}
	if err := core.Pods(c.namespace).Bind(ctx, binding, metav1.CreateOptions{}); err != nil {
		c.t.Fatal(err)
	}
	status := fmt.Appendf(nil, `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}],
		"containerStatuses": [{"name": %q, "ready": true, "state": {"running": {}}}]}}`, component)
	if _, err := core.Pods(c.namespace).Patch(ctx, name, types.MergePatchType, status, metav1.PatchOptions{}, "status"); err != nil {
		c.t.Fatal(err)
	}
	return name
}

// endBeside ends a run, and checks that it counts as over although a pod of it is listed.
func (a *agent) endBeside(c *cluster, run flink.Run, pod string) {
	a.t.Helper()
	if err := a.End(a.t.Context(), run); err != nil {
		a.t.Fatal(err)
	}
	for _, agent := range []*agent{a, c.agent(c.config())} {
		c.eventually("the run is over", func() string {
			if o, _ := agent.look(run); o.Alive() {
				return fmt.Sprintf("%+v", o)
			}
			return ""
		})
	}
	if why := c.beingDeleted(run, pod); why != "" {
		a.t.Fatal(why)
	}
}

func TestARunEndsAlthoughATaskManagerIsStranded(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	l, a := launchOf(uid(1), 1), c.agent(c.config())
	a.ensure(l)
	c.flinkMaps(l.Run, 12)
	a.endBeside(c, l.Run, c.strand(l.Run, render.TaskManager))
	if err := a.Collect(t.Context(), l.Run.UID, nil); err != nil || len(c.maps(l.Run)) > 1 {
		t.Errorf("after the job's deletion: %v, ConfigMaps %v", err, c.maps(l.Run))
	}
}

func TestAStrandedJobManagerCanRecordNoCheckpointAfterTheEndOfItsRun(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	l, a := launchOf(uid(1), 1), c.agent(c.config())
	a.ensure(l)
	c.flinkMaps(l.Run, 12)
	pod := c.strand(l.Run, render.JobManager)
	a.endBeside(c, l.Run, pod)

	maps := c.admin.CoreV1().ConfigMaps(c.namespace)
	_, err := maps.Patch(t.Context(), render.CheckpointConfigMap(l.Run), types.MergePatchType, []byte(`{"data": {"counter": "100"}}`), metav1.PatchOptions{})
	if !apierrors.IsInvalid(err) {
		t.Errorf("the old JobManager begins a checkpoint: %v", err)
	}
	if newest, err := a.Snapshots().Newest(t.Context(), l.Run, "s3://bucket"); err != nil || newest.ID != 12 {
		t.Errorf("the newest checkpoint is %+v, %v", newest, err)
	}

	if err := a.Collect(t.Context(), l.Run.UID, nil); err != nil {
		t.Fatal(err)
	}
	lease, err := maps.Get(t.Context(), render.LeaderConfigMap(l.Run), metav1.GetOptions{})
	if err != nil || len(lease.Data) > 0 || !strings.Contains(fmt.Sprint(lease.Annotations), "revoked") {
		t.Fatalf("after the job's deletion, the lease is %v, %v", lease, err)
	}
	if err := c.admin.CoreV1().Pods(c.namespace).Delete(t.Context(), pod, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))}); err != nil {
		t.Fatal(err)
	}
	c.eventually("the lease goes with the pod", func() string {
		if slices.Contains(c.maps(l.Run), lease.Name) {
			return "it is there"
		}
		return ""
	})
}

func TestARunWithoutALeaseWaitsForItsStrandedJobManager(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	l, a := launchOf(uid(1), 1), c.agent(c.config())
	a.ensure(l)
	c.strand(l.Run, render.JobManager)
	err := a.End(t.Context(), l.Run)
	if o, _ := a.look(l.Run); !o.Alive() || !strings.Contains(errText(err), "kubectl taint node dead-"+c.namespace) {
		t.Errorf("End says %v, and the run is %+v", err, o)
	}
}
