package snapshots_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// crowded has a checkpoint, and 120 savepoints that are newer.
func crowded() *storage {
	parts := []string{"t1/r5"}
	for i := range 120 {
		parts = append(parts, fmt.Sprintf("savepoints/t1-r5-timed-%d", i))
	}
	return newStorage(parts...)
}

func (w *world) ask(r flink.Request) {
	r.ID, r.NotAfter = r.Verb+r.Target, time.Now().Add(time.Hour)
	w.order.Requests = []flink.Request{r}
}

func TestPruneAndDeleteReachUnlistedSnapshotsAndSparePinnedOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pinned = "savepoints/t1-r5-timed-10"
		s, w := crowded(), newWorld(flink.Snapshots{})
		w.order.Annotations = map[string]string{flink.PinnedAnnotation: "/j/" + pinned + "/"}
		k := w.keeper(s)
		for _, c := range []struct {
			target             string
			count, names, left int
			refused            bool
		}{
			{target: pinned, left: 121, refused: true},
			{target: "savepoints/t1-r5-timed-1", left: 120},
			{target: flink.Prune{Keep: 60, DryRun: true}.Target(), count: 58, names: 58, left: 120},
			{target: flink.Prune{Keep: 60}.Target(), count: 58, left: 62},
			{target: flink.Prune{}.Target(), count: 60, left: 2},
		} {
			w.ask(flink.Request{Verb: flink.DeleteSnapshot, Target: c.target})
			w.live(t, k, time.Minute)
			r := k.Inventory("j").Results
			if len(r) != 1 || int(r[0].Count) != c.count || len(r[0].Names) != c.names || (r[0].Refused != "") != c.refused || len(s.parts) != c.left {
				t.Fatalf("%s: %d parts are left; results %+v", c.target, len(s.parts), r)
			}
		}
		s.put("savepoints/t1-r5-timed-200", time.Now())
		if w.live(t, k, 2*time.Hour); len(s.parts) != 3 || s.parts[pinned].Name == "" {
			t.Errorf("after the prune, %q are left", names(s))
		}
	})
}

func TestTheStorageIsReadAgainBeforeADeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newStorage(all...), newWorld(flink.Snapshots{})
		k := w.keeper(s)
		w.live(t, k, time.Minute)
		s.put("t2/r1", time.Now())
		w.order.Spec.Snapshots.Keep = 1
		if w.live(t, k, time.Minute); len(s.parts) != len(all)+1 || !strings.Contains(k.Inventory("j").Trouble, "another cluster") {
			t.Errorf("%q are left; trouble %q", names(s), k.Inventory("j").Trouble)
		}
	})
}

func TestExportsThatWouldBeWrongAreRefused(t *testing.T) {
	for want, change := range map[string]func(*storage, *world){
		"already holds a snapshot": func(s *storage, _ *world) { s.copies["s3://other/a"] = "the first" },
		"no complete savepoint":    func(s *storage, _ *world) { delete(s.parts, "savepoints/t1-r3-0") },
		"s3.entropy.key": func(_ *storage, w *world) {
			w.memory.Current.Entropy, w.memory.Current.Spec.StateStorage.Root = "_e_", "s3://b/_e_"
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, w := newStorage(all...), newWorld(flink.Snapshots{})
			change(s, w)
			w.ask(flink.Request{Verb: flink.CopySnapshot, Target: "savepoints/t1-r3-0", To: "s3://other/a"})
			k := w.keeper(s)
			w.live(t, k, time.Minute)
			if i := k.Inventory("j"); len(i.Copied) != 0 || len(i.Results) != 1 || !strings.Contains(i.Results[0].Refused, want) {
				t.Errorf("copied %q, results %+v, want %q", i.Copied, i.Results, want)
			}
		})
	}
}

func TestAFailoverSeesTheCheckpointBehindManySavepoints(t *testing.T) {
	w := newWorld(flink.Snapshots{})
	w.memory.Current, w.memory.Next = nil, w.memory.Current
	w.ask(flink.Request{Verb: flink.StandBy, Below: directory})
	k := w.keeper(crowded())
	k.Look(t.Context(), w.order, w.memory, w.seen)
	if i := k.Inventory("j"); i.More != 71 || i.Stored[0].Name != "t1/r5" {
		t.Errorf("inventory %+v", i)
	}
}
