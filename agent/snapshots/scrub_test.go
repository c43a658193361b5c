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
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

var lostFile = flink.Damage{File: directory + "/files/t1-r2/a", Kind: flink.DamageMissing, Files: 1}

// sharing is a job whose checkpoints share files, with its storage and its keeper.
type sharing struct {
	*storage
	*world

	k                     *snapshots.Keeper
	damaged               map[string]bool // by part
	hasHeapTimers, isSlow bool
	scrubError, saveError error
	scrubs                int
	uploads               []string
}

func newSharing(rules flink.Snapshots, parts ...string) *sharing {
	s := &sharing{storage: newStorage(parts...), world: newWorld(rules), damaged: map[string]bool{}}
	s.k = snapshots.New(s, func(context.Context) ([]flink.Order, error) { return nil, nil }, slog.New(slog.DiscardHandler))
	s.checkpoint()
	return s
}

func (s *sharing) checkpoint() {
	c := s.memory.Current
	number := c.Checkpoint.ID + 1
	c.Checkpoint = flink.Snapshot{Run: c.Run, ID: number, Path: fmt.Sprintf("%s/t1/r5/checkpoints/%s/chk-%d", directory, c.Run.JobID(), number)}
	s.memory.Snapshot = c.Checkpoint
}

func (s *sharing) after(t *testing.T, d time.Duration) flink.Inventory {
	t.Helper()
	s.live(t, s.k, d)
	return s.k.Inventory("j")
}

func (s *sharing) Scrub(_ context.Context, _ string, q flink.ScrubQuery) (results []flink.Scrubbed, done bool, err error) {
	s.scrubs++
	if s.scrubError != nil || s.isSlow {
		return nil, false, s.scrubError
	}
	for _, path := range q.Snapshots {
		found := flink.Scrubbed{Path: path, Opened: true, Shares: true, HasRawState: s.hasHeapTimers}
		if strings.HasSuffix(path, flink.NewestInDirectory) {
			found.Path = s.memory.Snapshot.Path
		}
		if _, part, _ := flink.PartOf(path); s.damaged[part] {
			found.Damage = lostFile
		}
		results = append(results, found)
	}
	return results, true, nil
}

func (s *sharing) SaveNative(ctx context.Context, endpoint, job, trigger, dir string) error {
	s.uploads = append(s.uploads, "native")
	return errors.Join(s.saveError, s.Save(ctx, endpoint, job, trigger, dir))
}

func (s *sharing) CheckpointInFull(context.Context, string, string, string) (flink.Trigger, error) {
	s.uploads, s.damaged["t1/r5"] = append(s.uploads, "full"), false
	s.checkpoint()
	return flink.Trigger{Completed: true}, nil
}

func TestTheHourlyCheckRepairsADamagedCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(flink.Snapshots{}, all...)
		if have := s.after(t, 150*time.Minute); have.Scrub.At.IsZero() || s.scrubs != 6 || len(s.uploads) > 0 {
			t.Fatalf("a whole job: %d checks, uploads %q, %+v", s.scrubs, s.uploads, have.Scrub)
		}
		s.damaged["t1/r5"], s.damaged["t1/r4"] = true, true
		have := s.after(t, 31*time.Minute)
		if have.Scrub.Damage != lostFile || have.Scrub.IsDamaged() || !slices.Equal(s.uploads, []string{"native", "full"}) {
			t.Fatalf("uploads %q, %+v", s.uploads, have.Scrub)
		}
		for _, part := range have.Stored {
			if (part.Damage == lostFile) != (part.Name == "t1/r4") {
				t.Errorf("%+v", part)
			}
		}

		s.damaged["t1/r5"] = true // the next checkpoint builds on the old files again
		s.checkpoint()
		if have := s.after(t, 20*time.Second); !have.Scrub.IsDamaged() || !have.Scrub.RepairFails {
			t.Errorf("%+v", have.Scrub)
		}
		if have := s.after(t, 5*time.Minute); have.Scrub.IsDamaged() || have.Trouble != "" {
			t.Errorf("%+v", have)
		}
	})
}

func TestWithoutASavepointNoFullCheckpointIsRiskedAndNothingIsDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(flink.Snapshots{Keep: 1}, all...)
		s.damaged["t1/r5"], s.saveError = true, errors.New("expired")
		have := s.after(t, 3*time.Hour)
		if slices.Contains(s.uploads, "full") || len(s.uploads) > 10 || len(s.parts) != len(all) {
			t.Errorf("uploads %q; %q are left", s.uploads, names(s.storage))
		}
		if !have.Scrub.RepairFails || !strings.Contains(have.Trouble, "expired") || have.Stored[0].Damage != lostFile {
			t.Errorf("%+v", have)
		}
	})
}

func TestFilesThatCannotBeCheckedAreNotKnown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(flink.Snapshots{}, all...)
		s.scrubError = errors.New("access denied")
		have := s.after(t, 3*time.Hour)
		if have.Scrub != (flink.Scrub{Unknown: "access denied"}) || have.Stored[1].Whole || s.scrubs > 20 {
			t.Errorf("%d checks: %+v", s.scrubs, have)
		}
	})
}

func TestOneIndependentSnapshotIsRenewedByTheClock(t *testing.T) {
	for _, hasHeapTimers := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newSharing(flink.Snapshots{}, "t1/r5")
			s.order.Annotations, s.hasHeapTimers = map[string]string{flink.IndependentAnnotation: "1h"}, hasHeapTimers
			have := s.after(t, 150*time.Minute)
			if newest := have.Stored[0]; len(have.Stored) != 2 || !newest.Independent || !retain.IsIndependent(newest.Name) {
				t.Errorf("%+v", have.Stored)
			}
			if isCanonical := len(s.uploads) == 0; len(s.triggers) != 3 || isCanonical != hasHeapTimers {
				t.Errorf("timers on the heap: %t; %d savepoints, of which %d are native", hasHeapTimers, len(s.triggers), len(s.uploads))
			}
		})
	}
}

func TestAFailedJobIsExaminedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(flink.Snapshots{}, all...)
		s.damaged = map[string]bool{"t1/r5": true, "savepoints/t1-r4-0": true, "t1/r4": true}
		s.seen.Runs[0].REST.Reachable = true
		for _, end := range []*plan.End{nil, {Kind: plan.EndFailed}, {Kind: plan.EndFailed}} {
			s.memory.Current.End = end
			s.k.Examine(t.Context(), s.order, plan.Plan{Memory: s.memory}, s.seen)
		}
		if got := s.k.Inventory("j").Scrub; got.Damage != lostFile || got.Whole != s.parts["savepoints/t1-r3-0"].Path || s.scrubs != 2 {
			t.Errorf("%d checks: %+v", s.scrubs, got)
		}
	})
}

func TestASavepointDoesNotWaitForASlowCheckOfFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(flink.Snapshots{Keep: 1}, all...)
		s.isSlow = true
		s.after(t, 10*time.Second)
		s.ask(flink.Request{Verb: flink.TakeSnapshot})
		if i := s.after(t, 5*time.Second); !lists(i, "-asked-") || len(s.parts) != len(all)+1 {
			t.Errorf("the storage has %q; inventory %+v", names(s.storage), i)
		}
	})
}
