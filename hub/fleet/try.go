package fleet

import (
	"context"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// tryNext has one cluster check whether it can take over one job, the pair whose last check is oldest. One check at a time is
// under way, for it takes room.
func (f *Fleet) tryNext(ctx context.Context) {
	view := f.Store.View()
	w, all := f.census(&view)
	var next store.Job
	var to string
	oldest := time.Now().Add(-f.TryEvery)
	for _, p := range all {
		j, _ := view.Job(p.UID)
		if j.Trial != nil && j.Trial.Phase == move.Preparing && !j.Trial.Watches() {
			return // a check that is only being cleaned up does not count: its cluster may be away
		}
		row, _ := f.Store.Status(p.UID)
		if p.Pinned && !j.Spec.Failover.Auto() || p.Held != "" || p.StandsBy != "" || row.Status.State != flink.Running {
			continue
		}
		p.Pinned = false
		for _, c := range candidates(w, p) {
			if at := checkedAt(&view, j, c); at.Before(oldest) {
				next, to, oldest = j, c, at
			}
		}
	}
	if to == "" {
		return
	}
	if _, err := f.Jobs.Try(ctx, "hub", next.Tenant, next.Name, to); err != nil {
		f.failed("check", next, err)
	}
}

// candidates are the names of the clusters that could take a job over.
func candidates(w *place.World, p place.Job) []string {
	var out []string
	for _, v := range w.Explain(p) {
		if !v.Current && v.Against == "" {
			out = append(out, v.Cluster)
		}
	}
	return out
}

// checkedAt is when a cluster was last checked for a job.
func checkedAt(r reader, j store.Job, cluster string) time.Time {
	c, _ := r.ClusterByName(cluster)
	for _, h := range j.Homes {
		if h.ClusterUID == c.UID {
			return h.At
		}
	}
	return time.Time{}
}
