//go:build apiserver

package kube_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/flink"
)

func quietLaunch() flink.Launch {
	l := launchOf(uid(1), 1)
	l.Spec.Parallelism = 1
	l.Spec.TaskManager.CPU = "0.5"
	l.Annotations = map[string]string{flink.MinCPUAnnotation: "0.05"}
	return l
}

func (c *cluster) requests(run flink.Run, want string) {
	c.t.Helper()
	c.eventually("two pods that request "+want, func() string {
		var got []string
		for _, p := range c.pods(run) {
			got = append(got, p.Spec.Containers[0].Resources.Requests.Cpu().String())
		}
		if strings.Join(got, " ") != want+" "+want {
			return fmt.Sprint(got)
		}
		return ""
	})
}

func (a *agent) seesReservation(run flink.Run, least int64, obstacle string) {
	a.t.Helper()
	eventually(a.t, "the reservation", func() string {
		seen, _ := a.look(run)
		if r := seen.Reservation; r.Least != least || !strings.Contains(r.Obstacle, obstacle) || (r.Obstacle == "") != (obstacle == "") {
			return fmt.Sprintf("%+v", r)
		}
		return ""
	})
}

func (c *cluster) allowResize() {
	c.t.Helper()
	const rule = `[{"op": "add", "path": "/rules/-", "value": {"apiGroups": [""], "resources": ["pods/resize"], "verbs": ["patch"]}}]`
	if _, err := c.admin.RbacV1().Roles(c.namespace).Patch(c.t.Context(), agentUser, types.JSONPatchType, []byte(rule), metav1.PatchOptions{}); err != nil {
		c.t.Fatal(err)
	}
}

func TestTheCPUOfARunIsLoweredAndRaisedInItsPods(t *testing.T) {
	c, l := newCluster(t), quietLaunch()
	a := c.agent(c.config())
	a.ensure(l)
	c.requests(l.Run, "500m")
	a.seesReservation(l.Run, 50, "")
	if err := a.Reserve(t.Context(), l.Run.UID, l.Run); err == nil {
		t.Fatal("an agent without the permission has resized pods")
	}
	a.seesReservation(l.Run, 50, "permission for pods/resize")

	c.allowResize()
	for _, step := range []struct {
		lowered flink.Run
		want    string
	}{{l.Run, "50m"}, {flink.Run{}, "500m"}} {
		c.eventually("the resize", func() string {
			err := a.Reserve(t.Context(), l.Run.UID, step.lowered)
			for _, p := range c.pods(l.Run) {
				if got := p.Spec.Containers[0].Resources.Requests.Cpu().String(); got != step.want {
					return fmt.Sprint(got, err)
				}
			}
			return ""
		})
		if seen, _ := a.look(l.Run); len(seen.Drift) > 0 {
			t.Errorf("with %s the run has drifted: %v", step.want, seen.Drift)
		}
	}
}

func TestWhatTheOwnerSaysOfCPUKeepsAReservation(t *testing.T) {
	tenth := amountOf(corev1.ResourceCPU, "0.1")
	for name, tc := range map[string]struct {
		prepare  func(*cluster)
		least    int64
		obstacle string
	}{
		"a least request": {func(c *cluster) { c.addLimitRange(corev1.LimitRangeItem{Min: tenth}) }, 0, "LimitRange"},
		"a factor":        {func(c *cluster) { c.place.CPULimitFactor = 3 }, 0, "cpuLimitFactor"},
	} {
		t.Run(name, func(t *testing.T) {
			c, l := newCluster(t), quietLaunch()
			tc.prepare(c)
			a := c.agent(c.config())
			a.ensure(l)
			c.requests(l.Run, "500m")
			a.seesReservation(l.Run, tc.least, tc.obstacle)
		})
	}
	t.Run("a quota that comes later", func(t *testing.T) {
		c, l := newCluster(t), quietLaunch()
		a := c.agent(c.config())
		a.ensure(l)
		c.requests(l.Run, "500m")
		c.addQuota(amountOf(corev1.ResourceRequestsCPU, "8"))
		a.seesReservation(l.Run, 50, "could refuse to give it back")
	})
}
