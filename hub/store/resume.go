package store

import (
	"bytes"
	"maps"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/internal/digest"
)

// Root is the digest of a cluster's live orders, and the revision of its newest one, tombstones included. It is computed
// once for each state of the feed.
func (s *Store) Root(clusterUID string) (root []byte, newest Revision) {
	snapshot := s.db.Txn(false)
	f, ok := get[*feed](snapshot, tableFeeds, clusterUID)
	if !ok {
		f = &feed{}
	}
	f.summed.Do(func() {
		tree := trees.Get().(*digest.Tree)
		defer trees.Put(tree)
		*tree = digest.Tree{}
		for r := range rowsUnder(snapshot, tableOrders, indexFeed, prefix(clusterUID)) {
			f.newest = r.revision
			if o := orderOf(r); !o.Deleted {
				tree.Add(digest.Row{UID: o.UID, EpochNumber: o.Version.EpochNumber, Revision: int64(o.Version.Revision), Hash: o.Hash})
			}
		}
		f.root = tree.Root()
	})
	return bytes.Clone(f.root[:]), f.newest
}

// trees keeps the 8 KiB of a tree off the stacks of streams, which live long.
var trees = sync.Pool{New: func() any { return new(digest.Tree) }}

// Again is what an agent that comes back has to be sent whatever its cursor says: tombstones, and the orders that it refused. Nothing
// of that is before the revision from.
func (s *Store) Again(clusterUID string) (refused map[string]bool, from Revision) {
	view := s.View()
	from = view.head + 1
	if oldest, ok := first[FeedRow](rowsUnder(view.txn, tableOrders, indexTombstone, prefix(clusterUID))); ok {
		from = oldest.Version.Revision
	}
	refused = map[string]bool{}
	for _, uid := range s.observed.nacks.of(clusterUID) {
		status, _ := s.StatusOf(clusterUID, uid)
		if order, ok := view.Order(clusterUID, uid); ok && status.Nack != nil && status.Nack.Version == order.Version {
			refused[uid] = true
			from = min(from, order.Version.Revision)
		}
	}
	return refused, from
}

// nackIndex lists, by cluster, the jobs whose status has a nack, so that Again reads no other status.
type nackIndex struct {
	mu   sync.Mutex
	jobs map[string]map[string]struct{}
}

func (n *nackIndex) set(clusterUID, jobUID string, hasNack bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !hasNack:
		delete(n.jobs[clusterUID], jobUID)
	case n.jobs[clusterUID] == nil:
		n.jobs[clusterUID] = map[string]struct{}{jobUID: {}}
	default:
		n.jobs[clusterUID][jobUID] = struct{}{}
	}
}

func (n *nackIndex) of(clusterUID string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.jobs[clusterUID]))
}
