package sim_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// TestAnotherHub: a hub that lost its directory is another one. Its agents join that by a new invitation, though their
// certificates last; their jobs run on, and the hub says that it does not know them.
func TestAnotherHub(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer closeWorld(t, w)
		north, err := w.Join(ctx, "north")
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Apply(ctx, sim.Manifest("old", "north", 1)); err != nil {
			t.Fatal(err)
		}
		waitReady(ctx, t, w, "old")
		before := north.Place.Disturbances()
		if err := w.LoseHub(ctx); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if err := errors.Join(w.Invite(ctx, north, false), w.StopAgent(north), w.StartAgent(ctx, north)); err != nil {
			t.Fatal(err)
		}
		if err := w.Apply(ctx, sim.Manifest("new", "north", 1)); err != nil {
			t.Fatal(err)
		}
		waitReady(ctx, t, w, "new")
		time.Sleep(5 * time.Minute)
		got, err := w.Clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: "north"}.Build())
		if c := got.GetCluster(); err != nil || !c.GetConnected() || !strings.Contains(c.GetMessage(), "does not know") {
			t.Errorf("%v %v, want that it has orders of another hub", c, err)
		}
		if n := len(north.Place.Alive()); n != 2 || north.Place.Disturbances() != before {
			t.Errorf("%d runs, want the old hub's and the new one's; %d disturbed", n, north.Place.Disturbances()-before)
		}
	})
}

// TestAnAgentThatCannotComeBackIsReplaced: its identity is lost, or its records are and with them the name of its place, while
// its certificate lasts. Its jobs go on in the hands of the next.
func TestAnAgentThatCannotComeBackIsReplaced(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string][]string{
		"identity": {"identity"},
		"records":  {"agent.db", "site_uid"},
		"both":     {"identity", "agent.db", "site_uid"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler))
				if err != nil {
					t.Fatal(err)
				}
				defer closeWorld(t, w)
				north, err := w.Join(ctx, "north")
				if err != nil {
					t.Fatal(err)
				}
				if err := w.Apply(ctx, sim.Manifest("j", "north", 1)); err != nil {
					t.Fatal(err)
				}
				waitReady(ctx, t, w, "j")
				if err := w.Invite(ctx, north, true); err == nil || !strings.Contains(err.Error(), "connected") {
					t.Errorf("a connected agent may be replaced: %v", err)
				}
				if err := w.StopAgent(north); err != nil {
					t.Fatal(err)
				}
				for _, l := range lost {
					if err := north.Forget(l); err != nil {
						t.Fatal(err)
					}
				}
				if err := w.StartAgent(ctx, north); err != nil {
					t.Fatal(err)
				}
				time.Sleep(10 * time.Minute)
				if err := w.Invite(ctx, north, false); err == nil {
					t.Error("invited without a word that the agent is replaced")
				}
				if err := w.Invite(ctx, north, true); err != nil {
					t.Fatal(err)
				}
				if err := w.Apply(ctx, sim.Manifest("j", "north", 2)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(3 * time.Minute)
				waitReady(ctx, t, w, "j")
				if n := len(north.Place.Alive()); n != 1 {
					t.Errorf("%d runs, want one", n)
				}
			})
		})
	}
}
