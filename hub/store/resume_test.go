package store

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/digest"
)

// Whatever was written since the last time, the root is that of the live rows.
func TestTheRootIsThatOfTheLiveRows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := inMemory(t)
		orders := map[string]FeedRow{}
		for range rapid.IntRange(1, 8).Draw(t, "looks") {
			for range rapid.SampledFrom([]int{0, 1, 10}).Draw(t, "changes") {
				s.writeNow(t, func(txn *Txn) {
					uid := fmt.Sprint(rapid.IntRange(0, 20).Draw(t, "row"))
					if rapid.IntRange(0, 3).Draw(t, "drop") == 0 {
						txn.DropOrder("c", uid)
						delete(orders, uid)
						return
					}
					txn.PutOrder(FeedRow{ClusterUID: "c", UID: uid, Deleted: rapid.IntRange(0, 9).Draw(t, "deleted") == 0, Body: be8(txn.Revision())})
					txn.PutOrder(FeedRow{ClusterUID: "c1", UID: uid})
					orders[uid], _ = txn.Order("c", uid)
				})
			}
			var want digest.Tree
			var newest Revision
			for _, r := range orders {
				newest = max(newest, r.Version.Revision)
				if !r.Deleted {
					want.Add(digest.Row{UID: r.UID, EpochNumber: r.Version.EpochNumber, Revision: int64(r.Version.Revision), Hash: r.Hash})
				}
			}
			root := want.Root()
			if got, last := s.Root("c"); !bytes.Equal(got, root[:]) || last != newest {
				t.Fatalf("root %x at %d, want %x at %d", got, last, root, newest)
			}
		}
	})
}

func TestTombstonesAndRefusedOrdersAreToBeSentAgainAlsoAfterARestart(t *testing.T) {
	dir := t.TempDir()
	s := start(t, Options{Dir: dir, Init: true})
	for i := range 5 {
		s.write(t, func(txn *Txn) { putJob(txn, "c1", fmt.Sprint("j", i), fmt.Sprint("clicks", i), 1) })
	}
	check := func(from Revision, refused ...string) {
		t.Helper()
		got, first := s.Again("c1")
		if first != from || !slices.Equal(slices.Sorted(maps.Keys(got)), refused) {
			t.Errorf("again: %v from %d, want %v from %d", got, first, refused, from)
		}
	}
	check(6)
	order, _ := s.View().Order("c1", "j2")
	if err := s.PutNacks(t.Context(), "c1", map[string]Nack{"j2": {Version: order.Version, Code: "INVALID", Text: `a "Nack":{ in a text`}}); err != nil {
		t.Fatal(err)
	}
	odd := StatusRow{JobUID: "j1", Status: flink.Status{Message: `"Nack":{`}}
	if err := s.PutStatuses(t.Context(), "c1", []StatusRow{odd}, false); err != nil {
		t.Fatal(err)
	}
	check(3, "j2")
	s.stop(t)
	s = start(t, Options{Dir: dir})
	defer func() { s.stop(t) }()
	check(3, "j2")
	s.write(t, func(txn *Txn) { putJob(txn, "c1", "j2", "clicks2", 2) }) // another order than the one refused
	check(7)
	s.write(t, func(txn *Txn) { txn.PutOrder(FeedRow{ClusterUID: "c1", UID: "j0", Term: 1, Deleted: true}) })
	check(7)
	if refused, from := s.Again("c9"); len(refused) > 0 || from != 8 {
		t.Errorf("a cluster without orders: %v from %d", refused, from)
	}
}
