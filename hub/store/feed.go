package store

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-memdb"

	"github.com/waterwheel-io/waterwheel/internal/digest"
)

// feed stands for one state of a cluster's orders, which are in indexFeed. Streams watch its row, because memdb cannot
// watch a range.
type feed struct {
	published time.Time // when the newest order became visible

	summed sync.Once // sets the two below
	root   [digest.Size]byte
	newest Revision
}

func putFeed(txn *memdb.Txn, clusterUID string, published time.Time) {
	must(txn.Insert(tableFeeds, &row{key: clusterUID, value: &feed{published: published}}))
}

// renewFeeds replaces the feed of each cluster whose orders changed. It also gives a new cluster a feed, because a watch
// of a missing row fires for other rows too.
func renewFeeds(txn *memdb.Txn, edits []edit, now time.Time) {
	renewed := map[string]bool{}
	for _, e := range edits {
		switch {
		case e.table == tableOrders && !renewed[e.row.owner]:
			renewed[e.row.owner] = true
			putFeed(txn, e.row.owner, now)
		case e.table == tableClusters && rowByKey(txn, tableFeeds, e.row.key) == nil:
			putFeed(txn, e.row.key, time.Time{})
		}
	}
}

// rowOverhead is about what a row takes on the wire beside its body.
const rowOverhead = 160

// Feed gives the orders of one cluster with a revision after the given one, in revision order: about maxBytes of them,
// at least one. upTo is the revision up to which nothing is missing once these rows are recorded; it is the head
// when nothing is left. A write's rows are never split (see MaxFrameBytes), so more, which would say that the last write
// goes on in the next call, is false as long as that holds. Rows that are not wanted are left out; nil: all are.
func (s *Store) Feed(clusterUID string, after Revision, maxBytes int, wanted func(FeedRow) bool) (rows []FeedRow, upTo Revision, more bool) {
	view := s.View()
	size, whole := 0, 0 // rows[:whole] are of writes before the current one
	current := after
	for r := range rowsFrom(view.txn, tableOrders, indexFeed, clusterUID, key(clusterUID, string(be8(max(after, 0)+1)))) {
		if r.revision != current {
			whole, upTo, current = len(rows), current, r.revision
		}
		order := orderOf(r)
		if wanted != nil && !wanted(order) {
			continue
		}
		if size += len(order.Body) + rowOverhead; size > maxBytes && whole > 0 {
			return rows[:whole], upTo, false
		}
		rows = append(rows, order)
	}
	return rows, max(after, view.head), false
}

// Order is the newest order of a cluster about a job, a tombstone too.
func (s *Store) Order(clusterUID, uid string) (FeedRow, bool) {
	return reads{txn: s.db.Txn(false)}.Order(clusterUID, uid)
}

// Published is when the newest order of a cluster became visible: durable, and told to subscribers. Zero: none since the start.
func (s *Store) Published(clusterUID string) time.Time {
	if f, ok := get[*feed](s.db.Txn(false), tableFeeds, clusterUID); ok {
		return f.published
	}
	return time.Time{}
}

// Subscribe gives a channel of size one that is signalled after each commit that changed a cluster's feed or the
// cluster's own row. A signal says "look again"; several changes may be one. cancel must be called, once is enough.
func (s *Store) Subscribe(clusterUID string) (changed <-chan struct{}, cancel func()) {
	signal := make(chan struct{}, 1)
	ctx, stop := context.WithCancel(context.Background())
	seen, watches := s.watchCluster(clusterUID)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for watches.WatchCtx(ctx) == nil {
			before := seen
			if seen, watches = s.watchCluster(clusterUID); seen == before {
				continue
			}
			select {
			case signal <- struct{}{}:
			default: // the subscriber has not taken the last signal yet
			}
		}
	})
	return signal, func() {
		stop()
		watcher.Wait()
	}
}

// watchCluster returns the rows of a cluster and of its feed, and a set that fires when one of them may have changed.
func (s *Store) watchCluster(clusterUID string) (rows [2]*row, watches memdb.WatchSet) {
	snapshot, watches := s.db.Txn(false), memdb.NewWatchSet()
	for i, table := range [...]string{tableClusters, tableFeeds} {
		r, changed := watchRow(snapshot, table, clusterUID)
		rows[i] = r
		watches.Add(changed)
	}
	return rows, watches
}
