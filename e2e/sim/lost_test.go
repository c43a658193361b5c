package sim_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// backWithin is how long a cluster may take to end its old run after it has reached the hub again.
const backWithin = 5 * time.Minute

// TestALostClusterUnderFaults: north cannot reach the hub, and its job continues in south while the hub and south's agent end. When
// north is back, it ends what it still runs.
func TestALostClusterUnderFaults(t *testing.T) {
	t.Parallel()
	seeds := uint64(30)
	if testing.Short() {
		seeds = 2
	}
	for seed := range seeds {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) { lostUnderFaults(t.Context(), t, dir, seed) })
	}
	fmt.Printf("world lost seeds=%d\n", seeds)
}

func lostUnderFaults(ctx context.Context, t *testing.T, dir string, seed uint64) {
	t.Helper()
	w, uid := twoPlaces(ctx, t, dir, nil, true)
	defer closeWorld(t, w)
	north, south := w.Agents[0], w.Agents[1]
	r := rand.New(rand.NewPCG(seed, 2))
	north.Link.Cut()
	dies := r.IntN(2) == 0
	if dies {
		north.Place.Kill(uid)
	}
	time.Sleep(time.Minute)
	resp, err := w.Clusters.FailOverCluster(ctx, adminv1.FailOverClusterRequest_builder{Name: "north", To: []string{"south"}, ConfirmedDown: true}.Build())
	if err != nil || len(resp.GetPlan()) != 1 || resp.GetPlan()[0].GetTo() != "south" {
		t.Fatalf("seed %d: %v, %v", seed, resp, err)
	}
	for range 2 {
		time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
		away := time.Duration(r.IntN(40)) * time.Second
		if r.IntN(2) == 0 {
			err = w.StopHub()
			time.Sleep(away)
			if err == nil {
				err = w.StartHub(ctx)
			}
		} else {
			err = w.StopAgent(south)
			time.Sleep(away)
			if err == nil {
				err = w.StartAgent(ctx, south)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	inSouth := func(j *flinkv1.Job) bool {
		return j.GetStatus().GetCluster() == "south" && j.GetStatus().GetMove().GetPhase() == "Moved" && sim.Ready(j)
	}
	if j := settles(ctx, w, inSouth); !inSouth(j) || j.GetStatus().GetRestored().GetActual() == "" {
		t.Fatalf("seed %d: it does not continue from a snapshot in south: %v", seed, j)
	}
	north.Link.Heal()
	for end := time.Now().Add(backWithin); north.Place.Working(uid) > 0; time.Sleep(time.Second) {
		if time.Now().After(end) {
			t.Fatalf("seed %d: north still works %s after it is back", seed, backWithin)
		}
	}
	if n := south.Place.Working(uid); n != 1 {
		t.Errorf("seed %d: %d jobs work in south", seed, n)
	}
}

func TestAFailoverOfItsLostTargetSendsAJobOn(t *testing.T) {
	withFences(t, func(f *fences) {
		f.join("west")
		f.start("clicks", "north")
		f.powerOff("north")
		sleep(time.Minute)
		f.shows("failover north --to south --confirm-it-is-down --wait=false")
		f.powerOff("south")
		sleep(time.Minute)
		f.shows("failover south --to west --confirm-it-is-down", "clicks", "!has no jobs")
		f.runsIn("clicks", "west")
	})
}
