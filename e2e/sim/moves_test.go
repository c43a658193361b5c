package sim_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink/move"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// rules are those of moves, or what stands in their place.
type rules func(move.Move, move.Facts) (move.Move, bool)

// journey is what came of a job that was to move while the hub ended, agents ended, and links were cut.
type journey struct {
	double time.Duration // it worked in two places at once
	lost   bool          // it did not continue from its newest snapshot
	stuck  string        // it does not work where the hub says, or not in one place
	moved  bool
}

func (j journey) fine() bool { return j.double == 0 && !j.lost && j.stuck == "" }

// TestMovesUnderFaults: a job goes from cluster to cluster. It never works in two places at once, and in the end it works in one,
// with its state.
func TestMovesUnderFaults(t *testing.T) {
	t.Parallel()
	seeds := uint64(60)
	if testing.Short() {
		seeds = 6
	}
	double, lost, stuck, moved := 0, 0, 0, 0
	for seed := range seeds {
		j := travel(t, seed, nil)
		if !j.fine() {
			t.Errorf("seed %d: %+v", seed, j)
		}
		double, lost, stuck, moved = double+count(j.double > 0), lost+count(j.lost), stuck+count(j.stuck != ""), moved+count(j.moved)
	}
	fmt.Printf("world moves seeds=%d double=%d lost=%d stuck=%d moved=%d\n", seeds, double, lost, stuck, moved)
	if moved == 0 {
		t.Error("no move came to its end: the faults leave nothing to be seen")
	}
}

func count(is bool) int {
	if is {
		return 1
	}
	return 0
}

// wrongRules each leave out one thing that a phase waits for.
var wrongRules = []struct {
	name string
	next rules
}{
	{"Releasing does not wait until the source has stopped", func(m move.Move, f move.Facts) (move.Move, bool) {
		if m.Phase == move.Releasing {
			m.Phase = move.Starting
			return m, true
		}
		return move.Next(m, f)
	}},
	{"Starting begins with the snapshot of before the stop", func(m move.Move, f move.Facts) (move.Move, bool) {
		next, changed := move.Next(m, f)
		if m.Phase == move.Releasing && next.Phase == move.Starting {
			next.Snapshot = m.Snapshot
		}
		return next, changed
	}},
	{"Returning does not wait until the target has stopped", func(m move.Move, f move.Facts) (move.Move, bool) {
		if m.Phase == move.Returning {
			m.Phase = move.Undoing
			return m, true
		}
		return move.Next(m, f)
	}},
}

// TestAWrongRuleOfMovesIsFound: the faults above find each of these, or they prove nothing.
func TestAWrongRuleOfMovesIsFound(t *testing.T) {
	t.Parallel()
	wrong := wrongRules
	if testing.Short() {
		wrong = wrong[:1]
	}
	for _, w := range wrong {
		found := false
		for seed := uint64(0); seed < 300 && !found; seed++ {
			if j := travel(t, seed, w.next); !j.fine() {
				found = true
				fmt.Printf("world moves wrong=%q found_by_seed=%d %+v\n", w.name, seed, j)
			}
		}
		if !found {
			t.Errorf("nobody notices that %s", w.name)
		}
	}
}

// travel tells one journey. The same seed and rules tell the same one.
func travel(t *testing.T, seed uint64, next rules) (j journey) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { j = travels(t.Context(), t, dir, seed, next) })
	return j
}

// twoPlaces is a world in which north and south share their state storage, and north has a job with checkpoints.
func twoPlaces(ctx context.Context, t *testing.T, dir string, next rules, tools bool) (w *sim.World, uid string) {
	t.Helper()
	w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if next != nil {
		w.NextMove = next
		if err := w.StopHub(); err != nil {
			t.Fatal(err)
		}
		if err := w.StartHub(ctx); err != nil {
			t.Fatal(err)
		}
	}
	storage := sim.NewStorage()
	for _, name := range []string{"north", "south"} {
		if _, err := w.Join(ctx, name, func(m *sim.Member) { m.Place.Tools, m.Place.Storage = tools, storage }); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Apply(ctx, sim.Manifest("j", "north", 1)); err != nil {
		t.Fatal(err)
	}
	waitReady(ctx, t, w, "j")
	time.Sleep(3 * time.Minute) // it has checkpoints
	j, err := w.Job(ctx, "j")
	if err != nil {
		t.Fatal(err)
	}
	return w, j.GetMetadata().GetUid()
}

func travels(ctx context.Context, t *testing.T, dir string, seed uint64, next rules) journey {
	t.Helper()
	w, uid := twoPlaces(ctx, t, dir, next, false)
	defer closeWorld(t, w)
	north, south := w.Agents[0], w.Agents[1]
	if _, err := w.Jobs.MoveJob(ctx, adminv1.MoveJobRequest_builder{Tenant: "default", Name: "j", Cluster: "south"}.Build()); err != nil {
		t.Fatal(err)
	}
	double := watch(ctx, north, south, uid)
	r := rand.New(rand.NewPCG(seed, 1))
	for range 3 {
		time.Sleep(time.Duration(r.IntN(2400)) * time.Millisecond)
		hurt(ctx, t, w, w.Agents[r.IntN(2)], r)
	}
	over := func(j *flinkv1.Job) bool {
		phase := j.GetStatus().GetMove().GetPhase()
		return (phase == "Moved" || phase == "Failed") && sim.Ready(j)
	}
	j := settles(ctx, w, over)
	out := journey{double: time.Duration(double()) * glance, lost: north.Place.Stale()+south.Place.Stale() > 0, moved: j.GetStatus().GetMove().GetPhase() == "Moved"}
	want := map[bool]string{true: "south", false: "north"}[out.moved]
	n := north.Place.Working(uid) + south.Place.Working(uid)
	switch s := j.GetStatus(); {
	case !over(j):
		out.stuck = fmt.Sprint(s)
	case n != 1 || !s.GetRestored().GetProven():
		out.stuck = fmt.Sprintf("%d jobs work in the end; %v", n, s)
	case j.GetSpec().GetCluster() != want || s.GetCluster() != want:
		out.stuck = "it is in " + s.GetCluster()
	}
	return out
}

// settles waits up to an hour until a job is as it should be, and gives it as it was last.
func settles(ctx context.Context, w *sim.World, over func(*flinkv1.Job) bool) *flinkv1.Job {
	var last *flinkv1.Job
	for range 3600 {
		if j, err := w.Job(ctx, "j"); err == nil {
			if last = j; over(j) {
				break
			}
		}
		time.Sleep(time.Second)
	}
	return last
}

// glance is between two looks at where the job works.
const glance = 50 * time.Millisecond

// watch counts the glances at which the job works in two places, until it is asked how many there were.
func watch(ctx context.Context, north, south *sim.Member, uid string) (double func() int) {
	n, done := 0, make(chan struct{})
	ctx, stop := context.WithCancel(ctx)
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			if north.Place.Working(uid)+south.Place.Working(uid) > 1 {
				n++
			}
			time.Sleep(glance)
		}
	}()
	return func() int {
		stop()
		<-done
		return n
	}
}

// hurt takes something away for a while.
func hurt(ctx context.Context, t *testing.T, w *sim.World, m *sim.Member, r *rand.Rand) {
	t.Helper()
	away := time.Duration(r.IntN(40)) * time.Second
	var err error
	switch r.IntN(4) {
	case 0: // perhaps somebody has enough meanwhile
		m.Link.Cut()
		time.Sleep(away / 2)
		if r.IntN(2) == 0 {
			_, _ = w.Jobs.MoveJob(ctx, adminv1.MoveJobRequest_builder{Tenant: "default", Name: "j", Cancel: true}.Build())
		}
		time.Sleep(away / 2)
		m.Link.Heal()
	case 1:
		if err = w.StopAgent(m); err == nil {
			time.Sleep(away)
			err = w.StartAgent(ctx, m)
		}
	case 2:
		if err = w.StopHub(); err == nil {
			time.Sleep(away)
			err = w.StartHub(ctx)
		}
	case 3:
		_, _ = w.Jobs.MoveJob(ctx, adminv1.MoveJobRequest_builder{Tenant: "default", Name: "j", Cancel: true}.Build()) // it may be over
	}
	if err != nil {
		t.Fatal(err)
	}
}
