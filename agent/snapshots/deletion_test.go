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

// stubborn is a storage that keeps one part, whatever is asked of it.
type stubborn struct {
	*storage

	kept      string
	refusal   error // Without one, the deletion seems to succeed.
	deletions int
	room      int // A savepoint fails while the storage has so many parts. Zero means no limit.
}

func (s *stubborn) Delete(_ context.Context, _, _ string, names []string) error {
	s.deletions++
	for _, name := range names {
		switch {
		case name != s.kept:
			delete(s.parts, name)
		case s.refusal != nil:
			return s.refusal
		}
	}
	return nil
}

func (s *stubborn) Save(ctx context.Context, endpoint, jobID, trigger, dir string) error {
	if s.room > 0 && len(s.parts) >= s.room {
		return errors.New("the quota is exceeded")
	}
	return s.storage.Save(ctx, endpoint, jobID, trigger, dir)
}

func (s *stubborn) keeper() *snapshots.Keeper {
	return snapshots.New(s, func(context.Context) ([]flink.Order, error) { return nil, nil }, slog.New(slog.DiscardHandler))
}

func lists(i flink.Inventory, mark string) bool {
	return slices.ContainsFunc(i.Stored, func(s flink.Stored) bool { return strings.Contains(s.Name, mark) })
}

func TestADeletionThatGetsNowhereIsToldAndHoldsUpNothing(t *testing.T) {
	for told, refusal := range map[string]error{
		"Snapshot t1/r2 was deleted, but the state storage still lists it": nil,
		"cannot be deleted: access denied":                                 errors.New("access denied"),
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &stubborn{storage: newStorage(all...), kept: "t1/r2", refusal: refusal}
			w, k := newWorld(flink.Snapshots{Keep: 1}), s.keeper()
			w.live(t, k, time.Hour)
			if trouble := k.Inventory("j").Trouble; !strings.Contains(trouble, told) || s.deletions > 20 {
				t.Errorf("%d deletions in an hour; it tells %q, want %q", s.deletions, trouble, told)
			}
			if got, want := names(s.storage), []string{"savepoints/t1-r4-0", "t1/r2", "t1/r4", "t1/r5"}; !slices.Equal(got, want) {
				t.Errorf("%q are left, want %q", got, want)
			}

			w.ask(flink.Request{Verb: flink.TakeSnapshot})
			if w.live(t, k, 3*time.Second); !lists(k.Inventory("j"), "-asked-") {
				t.Errorf("the savepoint that was asked for is not listed: %+v", k.Inventory("j"))
			}
			w.ask(flink.Request{Verb: flink.CopySnapshot, Target: "savepoints/t1-r4-0", To: "s3://other/a"})
			if w.live(t, k, 3*time.Second); len(k.Inventory("j").Copied) != 1 {
				t.Errorf("the export is not done: %+v", k.Inventory("j"))
			}
			w.order.Spec.Snapshots.Every = "1m"
			if w.live(t, k, 30*time.Minute); len(s.triggers) < 25 || len(s.parts) > 6 {
				t.Errorf("%d savepoints in 30 minutes; %q are left", len(s.triggers), names(s.storage))
			}

			s.kept = ""
			if w.live(t, k, 15*time.Minute); lists(k.Inventory("j"), "t1/r2") || k.Inventory("j").Trouble != "" {
				t.Errorf("after the cause is gone: %+v", k.Inventory("j"))
			}
		})
	}
}

func TestASavepointDoesNotWaitForALongDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var parts []string
		for i := range 400 {
			parts = append(parts, fmt.Sprintf("savepoints/t1-r1-%d", i))
		}
		s := &stubborn{storage: newStorage(append(parts, "t1/r5")...)}
		w, k := newWorld(flink.Snapshots{Keep: 1}), s.keeper()
		w.live(t, k, 2*time.Second)
		w.ask(flink.Request{Verb: flink.TakeSnapshot})
		if w.live(t, k, 3*time.Second); !lists(k.Inventory("j"), "-asked-") || len(s.parts) < 100 {
			t.Errorf("with %d parts left, it lists %+v", len(s.parts), k.Inventory("j").Stored[0])
		}
	})
}

func TestADeletionMakesRoomForASavepointThatFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &stubborn{storage: newStorage(all...), room: len(all)}
		w, k := newWorld(flink.Snapshots{Keep: 1}), s.keeper()
		w.ask(flink.Request{Verb: flink.TakeSnapshot})
		if w.live(t, k, time.Minute); !lists(k.Inventory("j"), "-asked-") || k.Inventory("j").Trouble != "" {
			t.Errorf("inventory %+v", k.Inventory("j"))
		}
	})
}
