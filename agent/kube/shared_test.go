//go:build apiserver

package kube_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// sharing is the launch of a job that shares a Flink.
func sharing(uid string, slots int32) flink.Launch {
	l := launchOf(uid, 1)
	l.Spec.ShareWith, l.Spec.Parallelism = "small", slots
	return l
}

func TestTheSeatsOfASharedFlinkOutliveTheAgent(t *testing.T) {
	c := newCluster(t)
	a := c.agent(c.config())
	shared := flink.Run{UID: share.UID("team", sharing(uid(1), 1).Spec), Term: 1, Run: 1}
	var joined [2]flink.Member
	for i := range joined {
		var err error
		if joined[i], err = a.Join(t.Context(), shared, sharing(uid(i+1), 1)); err != nil {
			t.Fatal(err)
		}
	}
	seats := c.admin.CoreV1().ConfigMaps(c.namespace)
	forged, err := seats.Get(t.Context(), render.SeatName(joined[1].Launch.Run), metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if err := seats.Delete(t.Context(), forged.Name, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	forged.ResourceVersion, forged.Data["seat.json"] = "", forged.Data["seat.json"]+" "
	if _, err := seats.Create(t.Context(), forged, metav1.CreateOptions{}); err != nil { // as a program of a job could
		t.Fatal(err)
	}
	next := c.agent(c.config())
	if all, err := next.Members(t.Context()); err != nil || len(all) != 1 || all[0].Launch.Run != joined[0].Launch.Run || all[0].Seat.Flink != shared {
		t.Errorf("the next agent knows %+v, %v", all, err)
	}
	if runs, _, err := next.Observe(t.Context(), uid(1)); err != nil || len(runs) != 0 {
		t.Errorf("a seat is taken for a Flink: %+v, %v", runs, err)
	}
	c.eventually("the job's Service leads to the shared Flink", func() string {
		if err := next.Collect(t.Context(), uid(1), []flink.Run{joined[0].Launch.Run}); err != nil {
			return err.Error()
		}
		svc, err := c.admin.CoreV1().Services(c.namespace).Get(t.Context(), "clicks-rest", metav1.GetOptions{})
		if err == nil && svc.Spec.Selector[render.LabelUID] != shared.UID {
			return fmt.Sprintf("it leads to %v", svc.Spec.Selector)
		}
		return errText(err)
	})
	if err := next.Leave(t.Context(), joined[0]); err != nil {
		t.Fatal(err)
	}
	if all, err := next.Members(t.Context()); err != nil || len(all) != 0 {
		t.Errorf("after it left: %+v, %v", all, err)
	}
}

func TestASharedFlinkGrowsInItsPlace(t *testing.T) {
	c := newCluster(t)
	a := c.agent(c.config())
	shared := flink.Run{UID: share.UID("team", sharing(uid(1), 1).Spec), Term: 1, Run: 1}
	small := share.Launch(shared, []flink.Launch{sharing(uid(1), 2)})
	large := share.Launch(shared, []flink.Launch{sharing(uid(1), 2), sharing(uid(2), 3)})
	has := func(what string, want int32) {
		t.Helper()
		c.eventually(what, func() string {
			if o, _ := a.look(shared); int32(o.TaskManagersAlive()) != want || len(o.Drift) != 0 || o.HA != nil {
				return fmt.Sprintf("%d TaskManagers, drift %v", o.TaskManagersAlive(), o.Drift)
			}
			return ""
		})
	}
	a.ensure(small)
	has("one TaskManager", 1)
	before := c.versions()
	a.ensure(large)
	has("three TaskManagers", 3)
	workers := "*v1.Deployment " + render.TaskManagerName(shared)
	for object, version := range c.versions() {
		if (before[object] != version) != (object == workers) {
			t.Errorf("%s: was %s, is %s", object, before[object], version)
		}
	}
	a.ensure(small)
	has("none is taken from the jobs that are left", 3)
	patch := []byte(`{"spec":{"replicas":1}}`)
	if _, err := c.admin.AppsV1().Deployments(c.namespace).Patch(t.Context(), render.TaskManagerName(shared), types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		t.Fatal(err)
	}
	has("somebody scales it down", 1)
	a.ensure(large)
	has("it is put back", 3)
	if runs, err := a.Shared(t.Context()); err != nil || len(runs) != 1 || runs[0] != shared {
		t.Errorf("%v, %v", runs, err)
	}
}
