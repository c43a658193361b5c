package store

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// The feed's laws, against a list of all writes: no row at or below the cursor is missing, a superseded row comes again
// later and never earlier, the rows of one write come together.
func TestFeedNeverHidesARowBehindACursor(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := inMemory(t)
		s.writeNow(t, func(txn *Txn) { // the neighbours in the index
			txn.PutOrder(FeedRow{ClusterUID: "b", UID: "other"})
			txn.PutOrder(FeedRow{ClusterUID: "c1", UID: "other"})
		})
		newest := map[string]FeedRow{}
		cursor, recorded, head := Revision(0), map[string]Revision{}, Revision(0)
		liveOnly := rapid.Bool().Draw(t, "live only")
		wanted := func(r FeedRow) bool { return !liveOnly || !r.Deleted }
		read := func(maxBytes int) {
			rows, upTo, _ := s.Feed("c", cursor, maxBytes, wanted)
			checkFrame(t, rows, cursor, upTo, maxBytes)
			for _, r := range rows {
				if r.Version.Revision <= recorded[r.UID] {
					t.Fatalf("%s came at %d after %d", r.UID, r.Version.Revision, recorded[r.UID])
				}
				recorded[r.UID] = r.Version.Revision
			}
			cursor = upTo
			for uid, r := range newest {
				if r.Version.Revision <= cursor && recorded[uid] != r.Version.Revision && !(liveOnly && r.Deleted) {
					t.Fatalf("cursor %d passed %s at %d; recorded %d", cursor, uid, r.Version.Revision, recorded[uid])
				}
			}
		}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			if rapid.IntRange(0, 3).Draw(t, "read") == 0 {
				read(rapid.IntRange(1, 2000).Draw(t, "max bytes"))
				continue
			}
			head = s.writeNow(t, func(txn *Txn) {
				for _, n := range rapid.SliceOfNDistinct(rapid.IntRange(0, 12), 1, 4, rapid.ID).Draw(t, "uids") {
					uid := fmt.Sprint(n)
					if _, ok := newest[uid]; ok && rapid.IntRange(0, 5).Draw(t, "drop") == 0 {
						txn.DropOrder("c", uid)
						delete(newest, uid)
						continue
					}
					body := make([]byte, rapid.IntRange(0, 300).Draw(t, "size"))
					txn.PutOrder(FeedRow{ClusterUID: "c", UID: uid, Deleted: rapid.Bool().Draw(t, "deleted"), Body: body})
					newest[uid], _ = txn.Order("c", uid)
				}
			})
		}
		for cursor < head {
			read(1 << 20)
		}
		checkKept(t, s, newest)
	})
}

func checkFrame(t *rapid.T, rows []FeedRow, after, upTo Revision, maxBytes int) {
	t.Helper()
	size, first := 0, Revision(0)
	for i, r := range rows {
		if r.Version.Revision <= after || r.Version.Revision > upTo {
			t.Fatalf("row at %d is not within %d and %d", r.Version.Revision, after, upTo)
		}
		if i > 0 && r.Version.Revision < rows[i-1].Version.Revision {
			t.Fatalf("rows are not in order")
		}
		if i == 0 {
			first = r.Version.Revision
		}
		size += len(r.Body) + rowOverhead
	}
	if size > maxBytes && rows[len(rows)-1].Version.Revision != first {
		t.Fatalf("%d bytes of %d, and more than one write", size, maxBytes)
	}
}

func checkKept(t *rapid.T, s *Store, newest map[string]FeedRow) {
	t.Helper()
	all, _, _ := s.Feed("c", 0, 1<<30, nil)
	if len(all) != len(newest) {
		t.Fatalf("%d rows, want %d", len(all), len(newest))
	}
	if !slices.IsSortedFunc(all, func(a, b FeedRow) int { return cmp.Compare(a.Version.Revision, b.Version.Revision) }) {
		t.Fatalf("not in revision order")
	}
}

func TestFeedOfAWriteComesWholeAndTheCursorGoesToTheHead(t *testing.T) {
	s := start(t, Options{Dir: t.TempDir(), Init: true})
	defer s.stop(t)
	put := func(cluster string, uids ...string) Revision {
		return s.write(t, func(txn *Txn) {
			for _, uid := range uids {
				txn.PutOrder(FeedRow{ClusterUID: cluster, UID: uid, Body: make([]byte, 1000)})
			}
		})
	}
	put("c1", "a")
	second := put("c1", "b", "c", "d")
	put("c1", "e")
	other := put("c2", "x")
	rows, upTo, more := s.Feed("c1", 0, 2500, nil)
	if !slices.Equal(uids(rows), []string{"a"}) || upTo != 1 || more {
		t.Errorf("first frame %v up to %d more=%v", uids(rows), upTo, more)
	}
	rows, upTo, _ = s.Feed("c1", upTo, 2500, nil)
	if len(rows) != 3 || upTo != second {
		t.Errorf("second frame %v up to %d", uids(rows), upTo)
	}
	rows, upTo, _ = s.Feed("c1", upTo, 2500, nil)
	if !slices.Equal(uids(rows), []string{"e"}) || upTo != other {
		t.Errorf("last frame %v up to %d, want the head %d", uids(rows), upTo, other)
	}
	s.write(t, func(txn *Txn) { txn.PutOrder(FeedRow{ClusterUID: "c1", UID: "a", Deleted: true}) })
	live, _, _ := s.Feed("c1", 0, 1<<20, func(r FeedRow) bool { return !r.Deleted })
	every, _, _ := s.Feed("c1", 0, 1<<20, nil)
	if len(live) != 4 || len(every) != 5 || !every[4].Deleted {
		t.Errorf("%d live rows, %d rows", len(live), len(every))
	}
	if rows, upTo, _ := s.Feed("c9", 0, 1000, nil); len(rows) != 0 || upTo != other+1 {
		t.Errorf("a cluster without orders: %v up to %d", uids(rows), upTo)
	}
}
