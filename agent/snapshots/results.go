package snapshots

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// results are the answers to the requests in a job's order. The zero value is ready.
type results struct {
	ended     []flink.SnapshotResult // of prunes and exports, which are not carried out again
	deletions []flink.SnapshotResult // by name: they follow from the last listing
	prune     flink.SnapshotResult   // counts for the prune under way; an order has at most one
}

func (r *results) all() []flink.SnapshotResult { return slices.Concat(r.ended, r.deletions) }

func (r *results) final(id string) bool { return flink.Inventory{Results: r.ended}.Ended(id) }

func (r *results) refuse(id, why string) {
	r.ended = append(r.ended, flink.SnapshotResult{ID: id, Refused: why})
}

// retain drops the answers that nobody waits for any more.
func (r *results) retain(requests []flink.Request, now time.Time) {
	r.ended = slices.DeleteFunc(r.ended, func(e flink.SnapshotResult) bool {
		return !slices.ContainsFunc(requests, func(q flink.Request) bool { return q.ID == e.ID && now.Before(q.NotAfter) })
	})
}

// deleted counts parts for the prune under way.
func (r *results) deleted(requests []flink.Request, names []string) {
	if id := pruneID(requests); id != r.prune.ID {
		r.prune = flink.SnapshotResult{ID: id}
	}
	for range names {
		r.prune.Count++
	}
}

// note takes the results of a step.
func (r *results) note(requests []flink.Request, step []flink.SnapshotResult) {
	r.deletions = nil
	for _, result := range step {
		if result.ID == r.prune.ID {
			result.Count, r.prune = r.prune.Count, flink.SnapshotResult{}
		}
		if slices.ContainsFunc(requests, func(q flink.Request) bool { _, ok := q.Prune(); return ok && q.ID == result.ID }) {
			r.ended = append(r.ended, result)
		} else {
			r.deletions = append(r.deletions, result)
		}
	}
}

// pruneID is the id of the request for a prune that is no dry run; empty: there is none.
func pruneID(requests []flink.Request) string {
	for _, q := range requests {
		if p, ok := q.Prune(); ok && !p.DryRun {
			return q.ID
		}
	}
	return ""
}
