package snapshots_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/snapshots"
	"github.com/waterwheel-io/waterwheel/flink"
)

// sweeping is a storage with released files. A sweep deletes one byte that no checkpoint names.
type sweeping struct {
	*storage
	named, unnamed int64
	sweeps         int
	damaged        string // a part whose checkpoint cannot be read
}

func (s *sweeping) Inventory(ctx context.Context, endpoint, dir string) (flink.Inventory, error) {
	stored, _, err := s.Stored(ctx, endpoint, dir)
	released := s.named + s.unnamed
	return flink.Inventory{Stored: stored, Bytes: int64(len(stored)) + released, Released: released}, err
}

func (s *sweeping) Sweep(ctx context.Context, endpoint, dir string, names []string) (bool, error) {
	s.sweeps++
	if s.parts[s.damaged].Name != "" && !slices.Contains(names, s.damaged) {
		return false, errors.New("run `waterwheel snapshot delete JOB " + s.damaged + "`")
	}
	s.unnamed = max(s.unnamed-1, 0)
	return s.unnamed == 0, s.Delete(ctx, endpoint, dir, names)
}

func (s *sweeping) keeper() *snapshots.Keeper {
	return snapshots.New(s, func(context.Context) ([]flink.Order, error) { return nil, nil }, slog.New(slog.DiscardHandler))
}

func TestReleasedFilesAreSweptEachHourAndAtAPrune(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := &sweeping{storage: newStorage("t1/r5"), named: 10, unnamed: 3}, newWorld(flink.Snapshots{})
		k := s.keeper()
		expect := func(after time.Duration, sweeps int, released int64) {
			t.Helper()
			w.live(t, k, after)
			if i := k.Inventory("j"); s.sweeps != sweeps || i.Released != released || i.Bytes != released+1 {
				t.Fatalf("%d sweeps, want %d; %+v", s.sweeps, sweeps, i)
			}
		}
		expect(50*time.Minute, 3, 10)
		s.named, s.unnamed = 9, 1
		expect(20*time.Minute, 4, 9)

		s.named, s.unnamed = 0, 9
		w.ask(flink.Request{Verb: flink.DeleteSnapshot, Target: flink.Prune{Keep: 1, DryRun: true}.Target()})
		expect(time.Minute, 4, 9)
		w.ask(flink.Request{Verb: flink.DeleteSnapshot, Target: flink.Prune{Keep: 1}.Target()})
		if w.live(t, k, 3*time.Second); k.Inventory("j").Ended(w.order.Requests[0].ID) {
			t.Errorf("the prune has ended before its sweep: %+v", k.Inventory("j"))
		}
		if expect(time.Minute, 13, 0); !k.Inventory("j").Ended(w.order.Requests[0].ID) {
			t.Errorf("the prune has not ended: %+v", k.Inventory("j"))
		}
		expect(5*time.Hour, 13, 0)
	})
}

func TestAClusterThatIsCutOffDoesNotSweep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, since := &sweeping{storage: newStorage("t1/r5"), unnamed: 1}, time.Now()
		k := s.keeper()
		k.CutOff = func() time.Time { return since }
		if newWorld(flink.Snapshots{}).live(t, k, 3*time.Hour); s.sweeps != 0 || s.calls > 4 {
			t.Errorf("%d sweeps, %d calls", s.sweeps, s.calls)
		}
	})
}

func TestADamagedCheckpointIsNamedAndBlocksNothingButDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var parts []string
		for i := range 30 {
			parts = append(parts, fmt.Sprintf("savepoints/t1-r1-%d", i))
		}
		s := &sweeping{storage: newStorage(append(parts, "t1/r3", "t1/r5")...), unnamed: 1, damaged: "t1/r3"}
		w, k := newWorld(flink.Snapshots{}), s.keeper()
		const advice = "`waterwheel snapshot delete clicks t1/r3`"
		if w.live(t, k, 30*time.Minute); s.sweeps != 1 || !strings.Contains(k.Inventory("j").Trouble, advice) {
			t.Errorf("%d sweeps; %q", s.sweeps, k.Inventory("j").Trouble)
		}

		w.order.Spec.Snapshots.Keep = 1
		w.ask(flink.Request{Verb: flink.TakeSnapshot})
		if w.live(t, k, 30*time.Minute); len(s.triggers) != 1 || len(s.parts) != 33 || !strings.Contains(k.Inventory("j").Trouble, advice) {
			t.Errorf("%d savepoints, %d parts; %q", len(s.triggers), len(s.parts), k.Inventory("j").Trouble)
		}

		w.ask(flink.Request{Verb: flink.DeleteSnapshot, Target: "t1/r3"})
		if w.live(t, k, time.Minute); len(s.parts) != 3 || k.Inventory("j").Trouble != "" {
			t.Errorf("%q are left; %q", names(s.storage), k.Inventory("j").Trouble)
		}
	})
}

func TestOnlyTheCheckpointOfARunThatIsOverIsExported(t *testing.T) {
	for part, copied := range map[string]int{"t1/r4": 1, "t1/r5": 0} {
		synctest.Test(t, func(t *testing.T) {
			s, w := newStorage(all...), newWorld(flink.Snapshots{})
			w.ask(flink.Request{Verb: flink.CopySnapshot, Target: part, To: "s3://other/a"})
			k := w.keeper(s)
			w.live(t, k, time.Minute)
			if i := k.Inventory("j"); len(i.Copied) != copied || len(i.Results) != 1-copied {
				t.Errorf("%s: %+v", part, i)
			}
		})
	}
}
