package sim_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// one is a world with one agent, whose job has run for a while.
func one(ctx context.Context, t *testing.T) (*sim.World, *sim.Member) {
	t.Helper()
	w, err := sim.New(ctx, t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	m, err := w.Join(ctx, "north")
	if err == nil {
		err = w.Apply(ctx, sim.Manifest("j", "north", 1))
	}
	if err != nil {
		t.Fatal(err)
	}
	waitReady(ctx, t, w, "j")
	time.Sleep(5 * time.Minute)
	return w, m
}

// TestACopyOfAnAgentStartsNothing and disturbs neither the other agent nor what the hub shows of it, until a person says that the
// other one is gone.
func TestACopyOfAnAgentStartsNothing(t *testing.T) {
	for name, machine := range map[string]bool{"of its directory": false, "of its machine": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				w, north := one(ctx, t)
				defer closeWorld(t, w)
				before, dials := north.Place.Disturbances(), north.Link.Dials()
				twin, err := w.Copy(ctx, north, machine)
				if err != nil {
					t.Fatal(err)
				}
				old, err := w.Job(ctx, "j")
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(3 * time.Minute)
				if j, err := w.Job(ctx, "j"); err != nil || !sim.Ready(j) || j.GetStatus().GetRun() != 1 || !saysCopy(j) {
					t.Errorf("the hub shows %v (%v), want what the true agent says, and that there is a copy", j.GetStatus(), err)
				}
				twin.Link.Cut() // what the copy knows holds without the hub
				if err := errors.Join(w.StopAgent(twin), w.StartAgent(ctx, twin)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(3 * time.Minute)
				twin.Link.Heal()
				if north.Place.Disturbances() != before || north.Link.Dials() != dials {
					t.Errorf("the copy disturbed the true agent: %d acts, %d connections", north.Place.Disturbances()-before, north.Link.Dials()-dials)
				}

				if err := w.StopAgent(north); err != nil { // it is gone for good, with its processes
					t.Fatal(err)
				}
				time.Sleep(3 * time.Minute)
				j, err := w.Job(ctx, "j")
				if err != nil || !saysCopy(j) || len(twin.Place.Alive()) > 0 {
					t.Errorf("the job says %v (%v), and the copy runs %v", j.GetStatus(), err, twin.Place.Alive())
				}
				twin.Place.See(north.Place)
				if err := twin.TakeOver(); err != nil {
					t.Fatal(err)
				}
				from := second(ctx, t, w).GetStatus().GetRestored().GetActual()
				if !strings.Contains(from, "/r1/checkpoints/") || from == old.GetStatus().GetSnapshot().GetPath() {
					t.Errorf("run 2 started from %s, want the newest checkpoint of run 1", from)
				}
			})
		})
	}
}

// saysCopy reports whether a job's status says that there may be a copy of its agent.
func saysCopy(j *flinkv1.Job) bool {
	return slices.ContainsFunc(j.GetStatus().GetConditions(), func(c *flinkv1.Condition) bool {
		return c.GetType() == flink.ConditionAgentRefused && strings.Contains(c.GetMessage(), "copy")
	})
}

// second waits for the job's second run.
func second(ctx context.Context, t *testing.T, w *sim.World) (j *flinkv1.Job) {
	t.Helper()
	err := sim.Until(ctx, 5*time.Minute, func() bool {
		var err error
		j, err = w.Job(ctx, "j")
		return err == nil && sim.Ready(j) && j.GetStatus().GetRun() == 2
	})
	if err != nil {
		t.Fatalf("the second run is not ready: %v; %v", err, j.GetStatus())
	}
	return j
}

// TestAMachineThatStartsAgainNeedsNobody: its agent brings its jobs back, with the hub or without.
func TestAMachineThatStartsAgainNeedsNobody(t *testing.T) {
	for name, hub := range map[string]bool{"with the hub": true, "without the hub": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				w, north := one(ctx, t)
				defer closeWorld(t, w)
				j, err := w.Job(ctx, "j")
				if err == nil {
					err = w.StopAgent(north)
				}
				if err != nil {
					t.Fatal(err)
				}
				north.Place.Kill(j.GetMetadata().GetUid())
				if !hub {
					north.Link.Cut()
				}
				if err := w.Reboot(ctx, north); err != nil {
					t.Fatal(err)
				}
				time.Sleep(30 * time.Second)
				if alive := north.Place.Alive(); len(alive) != 1 || !strings.HasSuffix(alive[0], "-r2") {
					t.Errorf("half a minute after the start these runs live: %v", alive)
				}
				if !hub {
					north.Link.Heal()
				}
				second(ctx, t, w)
			})
		})
	}
}
