package fleet_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/fleet"
)

func (w town) events(cluster string) (all []string) {
	c, _ := w.store.View().ClusterByName(cluster)
	for _, e := range c.Events {
		all = append(all, fmt.Sprintf("%s %s", e.Kind, e.By))
	}
	return all
}

func TestAClusterRemembersWhatHappenedToIt(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		ctx, connected, lastSeen := t.Context(), w.Live, time.Now()
		errorOf := func(_ any, err error) error { return err }
		if err := errors.Join(
			errorOf(w.Update(ctx, "ann", "eu-1", map[string]string{"zone": "b"}, nil, new(false))),
			errorOf(w.Update(ctx, "ann", "eu-1", nil, nil, new(true))),
			errorOf(w.Drain(ctx, "bob", "eu-1", nil, 1)),
			w.Pause(ctx, "bob", "eu-1", true),
			w.Pause(ctx, "bob", "eu-1", false),
			errorOf(w.Update(ctx, "ann", "eu-1", nil, nil, new(false))),
		); err != nil {
			t.Fatal(err)
		}
		w.Live = func(uid string) fleet.Live {
			if uid == "c1" {
				return fleet.Live{LastSeen: lastSeen}
			}
			return connected(uid)
		}
		w.runs(t, 2*time.Minute)
		if _, err := w.FailOver(ctx, "cat", "eu-1", nil); err != nil {
			t.Fatal(err)
		}
		w.Live = connected
		w.runs(t, 2*time.Second)
		want := []string{
			"Cordoned ann", "DrainBegan bob", "DrainPaused bob", "DrainResumed bob", "Uncordoned ann", "Lost ", "FailedOver cat", "Reconnected ",
		}
		if got := w.events("eu-1"); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
		if got := w.events("eu-2"); len(got) > 0 {
			t.Errorf("another cluster has %q", got)
		}
	})
}

func TestAClusterKeepsItsNewestEvents(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		for i := range 40 {
			if _, err := w.Update(t.Context(), fmt.Sprint(i), "eu-1", nil, nil, new(i%2 == 0)); err != nil {
				t.Fatal(err)
			}
		}
		if got := w.events("eu-1"); len(got) != 30 || got[0] != "Cordoned 10" || got[29] != "Uncordoned 39" {
			t.Errorf("%q", got)
		}
	})
}

func TestAFailoverPlanSaysWhetherAJobStillRuns(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "clicks", nil)
		w.says(t, "clicks", flink.Status{State: flink.Running})
		for _, down := range []bool{false, true} {
			w.down["c1"] = down
			if plan, err := w.PlanFailOver("eu-1", nil); err != nil || plan[0].StillRunning == down {
				t.Errorf("down: %t: %+v, %v", down, plan, err)
			}
		}
	})
}
