package snapshots_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/snapshots"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const directory = "s3://b/default/j"

// storage is a job's state storage, and the JobManager that works in it.
type storage struct {
	parts    map[string]flink.Stored
	triggers map[string]string // savepoints that were triggered, by id
	copies   map[string]string
	calls    int
	dies     int // the call after which the agent dies; 0: none
	refuses  error
}

var errDead = errors.New("the agent is dead")

func newStorage(names ...string) *storage {
	s := &storage{parts: map[string]flink.Stored{}, triggers: map[string]string{}, copies: map[string]string{}}
	for i, name := range names {
		s.put(name, time.Now().Add(time.Duration(i-len(names))*time.Hour))
	}
	return s
}

func (s *storage) put(name string, at time.Time) {
	kind := flink.KindCheckpoint
	if strings.HasPrefix(name, "savepoints/") {
		kind = flink.KindSavepoint
	}
	s.parts[name] = flink.Stored{Name: name, Path: directory + "/" + name + "/x", Kind: kind, At: at, Bytes: 1}
}

// call counts, and has the agent die before or after what it did.
func (s *storage) call(do func()) error {
	s.calls++
	if s.calls == s.dies {
		return errDead
	}
	do()
	if s.calls == -s.dies {
		return errDead
	}
	return s.refuses
}

func (s *storage) Stored(_ context.Context, _, dir string) (stored []flink.Stored, _ int32, err error) {
	if dir != directory {
		return nil, 0, fmt.Errorf("reads %s", dir)
	}
	err = s.call(func() {
		stored = slices.SortedFunc(maps.Values(s.parts), func(a, b flink.Stored) int { return b.At.Compare(a.At) })
	})
	return stored, 0, err
}

func (s *storage) Delete(_ context.Context, _, _ string, names []string) error {
	return s.call(func() {
		for _, n := range names {
			delete(s.parts, n)
		}
	})
}

func (s *storage) Copy(_ context.Context, _, from, to string) (done bool, err error) {
	if have := s.copies[to]; have != "" && have != from {
		return false, flink.ErrOccupied
	}
	err = s.call(func() {
		done = s.copies[to] == from // the second call comes to the end
		s.copies[to] = from
	})
	return done, err
}

func (s *storage) Save(_ context.Context, _, _, trigger, dir string) error {
	return s.call(func() { s.triggers[trigger] = strings.TrimPrefix(dir, directory+"/") })
}

func (s *storage) Saved(_ context.Context, _, _, trigger string) (t flink.Trigger, err error) {
	err = s.call(func() {
		if name := s.triggers[trigger]; name != "" && s.parts[name].Name == "" {
			s.put(name, time.Now())
		}
		t = flink.Trigger{ID: trigger, Completed: true}
	})
	return t, err
}

// world is a job whose run 5 works and started from the savepoint of run 4.
type world struct {
	order  flink.Order
	memory plan.Memory
	seen   flink.Observed
	others []flink.Order
}

func newWorld(rules flink.Snapshots) *world {
	run := flink.Run{UID: "j", Term: 1, Run: 5}
	spec := flink.Spec{StateStorage: flink.StateStorage{Root: "s3://b"}, Snapshots: rules}
	c := &plan.RunRecord{Run: run, Spec: spec, Phase: plan.PhaseProven, PhaseSince: time.Now()}
	c.Intended = directory + "/savepoints/t1-r4-0/savepoint-1"
	return &world{
		order:  flink.Order{UID: "j", Tenant: "default", Name: "clicks", Spec: spec},
		memory: plan.Memory{Term: 1, LastRun: 5, Current: c, Snapshot: flink.Snapshot{Path: directory + "/t1/r5/checkpoints/x/chk-7", Run: run}},
		seen:   flink.Observed{Runs: []flink.RunObserved{{Run: run, Endpoint: "http://jm"}}},
	}
}

func (w *world) keeper(s *storage) *snapshots.Keeper {
	return snapshots.New(s, func(context.Context) ([]flink.Order, error) { return w.others, nil }, slog.New(slog.DiscardHandler))
}

// live has a keeper look whenever it wants to, for a while of false time.
func (w *world) live(t *testing.T, k *snapshots.Keeper, d time.Duration) {
	t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); {
		at := k.Look(t.Context(), w.order, w.memory, w.seen)
		time.Sleep(max(time.Until(at), 100*time.Millisecond))
	}
}

var all = []string{"t1/r2", "savepoints/t1-r2-0", "t1/r3", "savepoints/t1-r3-0", "t1/r4", "savepoints/t1-r4-0", "t1/r5"}

func names(s *storage) []string { return slices.Sorted(maps.Keys(s.parts)) }

func TestOldSnapshotsGoAndNeededOnesStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage(all...), newWorld(flink.Snapshots{Keep: 1})
		w.others = []flink.Order{{UID: "k", Spec: flink.Spec{StartFrom: flink.StartFrom{Snapshot: directory + "//savepoints/./t1-r2-0/savepoint-9"}}}}
		k := w.keeper(s)
		w.live(t, k, time.Minute)
		want := []string{"savepoints/t1-r2-0", "savepoints/t1-r4-0", "t1/r4", "t1/r5"} // of another job, its origin, the newest other one, its own
		if got := names(s); !slices.Equal(got, want) {
			t.Errorf("%q are left, want %q", got, want)
		}
		if i := k.Inventory("j"); len(i.Stored) != len(want) || i.Trouble != "" || i.At.IsZero() {
			t.Errorf("inventory %+v", i)
		}
	})
}

func TestAJobThatMovedWhileOnTrialKeepsItsSnapshotsUntilItSettles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage(all...), newWorld(flink.Snapshots{Keep: 1})
		c := w.memory.Current
		c.Generation, c.Spec.UpgradeMode = 2, flink.UpgradeSavepoint
		good := plan.Version{Generation: 1, Spec: c.Spec}
		c.Spec.Jar.EntryClass = "Edited"
		w.memory.Stable = &plan.StableRecord{Version: good}
		k := w.keeper(s)
		if w.live(t, k, time.Minute); len(names(s)) != len(all) {
			t.Errorf("on trial, only %q are left", names(s))
		}
		w.memory.Stable = &plan.StableRecord{Generation: 2, Spec: c.Spec}
		w.live(t, k, time.Hour)
		if got, want := names(s), []string{"savepoints/t1-r4-0", "t1/r4", "t1/r5"}; !slices.Equal(got, want) {
			t.Errorf("after it has settled, %q are left, want %q", got, want)
		}
	})
}

// Whatever call the agent dies at, before or after it is done: the next life goes on, and nothing is lost or taken twice.
func TestAnAgentThatDiesAtAnyCallDeletesNothingNeeded(t *testing.T) {
	deaths := 0
	for at := -12; at <= 12; at++ {
		synctest.Test(t, func(t *testing.T) {
			s, w := newStorage(all...), newWorld(flink.Snapshots{Keep: 1})
			w.order.Requests = []flink.Request{{ID: "20260101t000000", Verb: flink.TakeSnapshot, NotAfter: time.Now().Add(time.Hour)}}
			s.dies = at
			for k, end := w.keeper(s), time.Now().Add(2*time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
				k.Look(t.Context(), w.order, w.memory, w.seen)
				if at != 0 && s.calls >= max(at, -at) {
					deaths++
					break
				}
			}
			s.dies = 0
			w.live(t, w.keeper(s), 2*time.Minute)
			want := []string{"savepoints/t1-r4-0", "savepoints/t1-r5-asked-20260101t000000", "t1/r4", "t1/r5"}
			if got := names(s); !slices.Equal(got, want) {
				t.Errorf("died at call %d: %q are left, want %q", at, got, want)
			}
		})
	}
	if deaths < 10 {
		t.Errorf("only %d deaths: the calls are too few", deaths)
	}
}

func TestSavepointsComeByTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage("t1/r5"), newWorld(flink.Snapshots{Every: "6h", Keep: 2})
		w.live(t, w.keeper(s), 25*time.Hour)
		if got := names(s); len(got) != 3 || len(s.triggers) != 4 {
			t.Errorf("after 25 hours there are %q, of %d savepoints", got, len(s.triggers))
		}
	})
}

func TestACopyIsMadeOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage(all...), newWorld(flink.Snapshots{})
		w.order.Requests = []flink.Request{{ID: "7", Verb: flink.CopySnapshot, Target: "savepoints/t1-r3-0", To: "s3://other/a", NotAfter: time.Now().Add(time.Hour)}}
		k := w.keeper(s)
		w.live(t, k, 10*time.Minute)
		if i := k.Inventory("j"); len(i.Copied) != 1 || s.copies["s3://other/a"] != directory+"/savepoints/t1-r3-0/x" || s.calls > 4 {
			t.Errorf("copies %v after %d calls; %+v", s.copies, s.calls, i)
		}
	})
}

func TestWhatFailsIsToldAndTriedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage(all...), newWorld(flink.Snapshots{Keep: 1})
		s.refuses = errors.New("access denied")
		k := w.keeper(s)
		w.live(t, k, 10*time.Minute)
		if i := k.Inventory("j"); !strings.HasPrefix(i.Trouble, "The state storage cannot be read: access denied. Next try at ") || s.calls > 15 {
			t.Errorf("%d calls, trouble %q", s.calls, i.Trouble)
		}
		s.refuses = nil
		w.live(t, k, time.Hour)
		if i := k.Inventory("j"); i.Trouble != "" || len(i.Stored) != 3 {
			t.Errorf("inventory %+v", i)
		}
	})
}
