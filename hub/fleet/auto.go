package fleet

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// planEvery is how often targets are looked for again for the jobs of a silent cluster that have none. That counts all jobs.
const planEvery = 5 * time.Second

// recallWatches has the watches and waits of an earlier life of the hub ended if their clusters are back.
func (f *Fleet) recallWatches() {
	view := f.Store.View()
	for _, j := range view.Moving() {
		if a, _ := view.Assignment(j.UID); j.Watched() || j.FailoverWaits != "" {
			f.silent[a.ClusterUID] = time.Time{}
		}
	}
}

// failovers looks after the jobs of clusters that are silent, and of those that were.
func (f *Fleet) failovers(ctx context.Context) {
	if f.Watches == nil {
		return
	}
	view := f.Store.View()
	for _, c := range view.Clusters() {
		_, was := f.silent[c.UID]
		switch away := f.silence(c.UID); {
		case c.Awaited() || c.State == store.ClusterInvited:
		case away > 0 && !c.Banned && c.State == store.ClusterJoined:
			f.whileSilent(ctx, &view, c, away)
		case was && (f.Live(c.UID).Up || c.Banned || c.State == store.ClusterRemoved):
			f.afterSilence(ctx, &view, c)
		}
	}
}

func (f *Fleet) afterSilence(ctx context.Context, view *store.View, c store.Cluster) {
	done := true
	for _, uid := range view.JobsOf(c.UID) {
		j, _ := view.Job(uid)
		done = f.standDown(ctx, j, "cluster "+c.Name+" is no longer waited for") && done
	}
	if done {
		delete(f.silent, c.UID)
	}
}

// standDown ends a job's watch and its wait, and reports whether that is done.
func (f *Fleet) standDown(ctx context.Context, j store.Job, why string) bool {
	ended := !j.Watched() || f.did(j, f.Watches.EndWatch(ctx, j.Tenant, j.Name, why))
	return f.hold(ctx, j, "") && ended
}

func (f *Fleet) hold(ctx context.Context, j store.Job, why string) bool {
	return j.FailoverWaits == why || f.did(j, f.Watches.HoldFailover(ctx, j.Tenant, j.Name, why))
}

func (f *Fleet) did(j store.Job, err error) bool {
	if err != nil {
		f.failed("automatic failover", j, err)
	}
	return err == nil
}

// whileSilent takes each job of a silent cluster one step further, those with a higher priority first.
func (f *Fleet) whileSilent(ctx context.Context, view *store.View, c store.Cluster, away time.Duration) {
	var jobs, unwatched []store.Job
	for _, uid := range view.JobsOf(c.UID) {
		if j, _ := view.Job(uid); j.Spec.Failover.Auto() || j.Watched() || j.FailoverWaits != "" {
			jobs = append(jobs, j)
		}
	}
	planAt := f.silent[c.UID]
	f.silent[c.UID] = planAt
	slices.SortStableFunc(jobs, func(a, b store.Job) int { return cmp.Compare(b.Spec.Priority, a.Spec.Priority) })
	due := false
	for _, j := range jobs {
		if f.step(ctx, view, j, c, away) {
			unwatched, due = append(unwatched, j), due || away >= failover.WatchAfter(j.Spec.Failover.Silence())
		}
	}
	if due && !time.Now().Before(planAt) {
		f.silent[c.UID] = time.Now().Add(planEvery)
		f.startWatches(ctx, view, c, unwatched, away)
	}
}

// step does what is due for a job of a silent cluster, and reports whether it needs a watch.
func (f *Fleet) step(ctx context.Context, view *store.View, j store.Job, c store.Cluster, away time.Duration) (needsWatch bool) {
	row, _ := f.Store.StatusOf(c.UID, j.UID)
	after := j.Spec.Failover.Silence()
	a, _ := view.Assignment(j.UID)
	if row.Term != a.Term {
		row = store.StatusRow{}
	}
	wanted := j.Spec.Failover.Auto() && !j.AwaitsTarget() && meantToRun(j, row.Status)
	switch limit := f.limit(j, row.Status); {
	case j.Watched() && (j.Moving() || j.Trial.Term != a.Term || f.silence(j.Trial.To) > awayAfter):
		f.standDown(ctx, j, "the job or the watching cluster has changed")
	case !wanted && j.Watched() && j.Trial.By == "hub": // a person's watch ends by itself
		f.standDown(ctx, j, "the job needs no automatic failover")
	case j.Watched() && j.Trial.By == "hub" && j.Trial.Ready && j.Trial.Storage == flink.StorageCopy:
		f.standDown(ctx, j, "the watching cluster reads a copy of the state storage")
	case !wanted:
		f.hold(ctx, j, "")
	case limit != "":
		f.holdIf(ctx, j, away >= after, limit)
	case j.Move != nil && j.Move.Kind == move.Rescue && j.Move.Canceled && time.Since(j.Move.Since) < away:
		f.hold(ctx, j, "Its failover was canceled.")
	case j.Moving() && j.Move.From == c.UID && (j.Move.Phase == move.Preparing || j.Move.Phase == move.Releasing):
		if away >= after && !j.Move.Canceled { // it cannot end without that cluster
			_, err := f.Watches.CancelMove(ctx, "hub", j.Tenant, j.Name)
			f.did(j, err)
		}
	case j.Moving():
		f.holdIf(ctx, j, away >= after, "The job was moving to that cluster.")
	case j.Watched():
		sign := f.sign(j)
		troubled := slices.ContainsFunc(f.failedSince(j, c.UID), func(h store.Home) bool { return time.Since(h.At) < sign.Age })
		f.decide(ctx, view, j, failover.Case{After: after, Away: away, Failing: row.Status.State == flink.Failing, Troubled: troubled, Sign: sign})
	default:
		return true
	}
	return false
}

func (f *Fleet) holdIf(ctx context.Context, j store.Job, late bool, why string) {
	if late {
		f.hold(ctx, j, why)
	}
}

// meantToRun reports whether a job would work if its cluster did. One that was stopped there is silent without any loss.
func meantToRun(j store.Job, st flink.Status) bool {
	stopped := st.State == flink.Finished || st.State == flink.Failed && st.RecordedRestart >= j.Restart && st.RecordedGeneration >= j.Generation
	return !j.Deleting && j.Unclear == "" && j.Spec.State != flink.StateSuspended && !stopped
}

// limit says why the hub must not fail a job over by itself; empty: it may. The spec's own limits were refused when it was applied.
func (f *Fleet) limit(j store.Job, st flink.Status) string {
	if held := st.Condition(flink.ConditionHeld); held.Status == flink.True {
		return "The cluster's owner holds the job."
	}
	if limits := st.Fence.Sentences(); len(limits) > 0 {
		return limits[0]
	}
	if st.ObservedGeneration < j.Generation && !j.Fallback.IsRefused() {
		if ran, ok := f.Store.History(j)(st.ObservedGeneration); ok && ran.StateStorage != j.Spec.StateStorage {
			return "A change of spec.stateStorage was under way, so it is not known where the job writes."
		}
	}
	return ""
}

const manySilent = "Many clusters went silent together."

func (f *Fleet) decide(ctx context.Context, view *store.View, j store.Job, c failover.Case) {
	now, held := failover.Decide(c)
	switch {
	case now && f.tooMany(view, j.Tenant, c.Away):
		f.hold(ctx, j, manySilent)
	case now:
		err := f.Watches.TakeOver(ctx, j.Tenant, j.Name, j.Trial.ID, failover.Words(c.Sign))
		if _, refused := errors.AsType[*flink.Invalid](err); !f.did(j, err) && refused { // such as by a cordon since the watch began
			f.standDown(ctx, j, "the watching cluster may no longer take the job")
		}
	case c.Sign.Request != "":
		f.hold(ctx, j, held)
	}
}

// tooMany reports whether too many clusters went silent with one: of all that the hub has, or of those that a tenant owns.
func (f *Fleet) tooMany(view *store.View, tenant string, away time.Duration) bool {
	var all, own []time.Duration
	for _, c := range view.Clusters() {
		if c.State != store.ClusterJoined || c.Banned {
			continue
		}
		if all = append(all, f.silence(c.UID)); c.OwnedBy(tenant) {
			own = append(own, all[len(all)-1])
		}
	}
	return failover.TooMany(away, all) || failover.TooMany(away, own)
}

// startWatches finds a cluster for each job. Those that are not due yet keep their room from jobs with a lower priority.
func (f *Fleet) startWatches(ctx context.Context, view *store.View, c store.Cluster, jobs []store.Job, away time.Duration) {
	w, _ := f.census(view)
	clusters, leaving := view.Clusters(), make([]place.Job, len(jobs))
	for i, j := range jobs {
		leaving[i] = f.jobOf(j, c.UID)
		leaving[i].Pinned, leaving[i].Unfit = false, f.failedLately(j, c.UID)
		for _, other := range clusters {
			if why := f.cannotFence(j, other.UID); why != "" {
				leaving[i].Unfit[other.UID] = "it cannot fence the job: " + why
			}
			if f.silence(other.UID) > 0 {
				leaving[i].Unfit[other.UID] = "it is not connected"
			}
		}
	}
	for _, s := range w.Leave(c.UID, leaving, nil) {
		j, _ := view.Job(s.Job.UID)
		switch to, _ := view.Cluster(s.To); {
		case away < failover.WatchAfter(j.Spec.Failover.Silence()):
		case s.To != "":
			_, err := f.Watches.Watch(ctx, "hub", j.Tenant, j.Name, to.Name, time.Now().Add(hubWatches))
			f.did(j, err)
		case j.FailoverWaits != "" || away < j.Spec.Failover.Silence(): // the first reason stands: free memory changes all the time
		case f.tooMany(view, j.Tenant, away):
			f.hold(ctx, j, manySilent)
		default:
			f.hold(ctx, j, "No other cluster can take the job: "+strings.TrimSuffix(s.Why, ".")+".")
		}
	}
}
