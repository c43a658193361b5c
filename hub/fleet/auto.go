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
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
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
		if step := failover.Next(f.silentJob(view, j, c.UID)); step.Action != failover.StartWitness {
			f.takeStep(ctx, j, step)
		} else {
			unwatched, due = append(unwatched, j), due || away >= failover.WatchAfter(j.Spec.Failover.Silence())
		}
	}
	if due && !time.Now().Before(planAt) {
		f.silent[c.UID] = time.Now().Add(planEvery)
		f.startWatches(ctx, view, c, unwatched, away)
	}
}

// silentJob gathers what package failover decides by.
func (f *Fleet) silentJob(view *store.View, j store.Job, clusterUID string) failover.SilentJob {
	a, _ := view.Assignment(j.UID)
	s := failover.SilentJob{Job: j.Job, Away: f.silence(clusterUID), Waits: j.FailoverWaits, Unclear: j.Unclear != ""}
	if row, _ := f.Store.StatusOf(clusterUID, j.UID); row.Term == a.Term {
		s.Status = row.Status
	}
	s.ChangesStorage = failover.ChangesStorage(j.Job, s.Status, f.Store.History(j))
	if j.Move != nil {
		s.Move = j.Move.PartOf(clusterUID, time.Now().Add(-s.Away))
	}
	s.ManySilent = s.Away >= j.Spec.Failover.Silence() && f.tooMany(view, j.Tenant, s.Away)
	if w, sign := j.Trial, f.sign(j); j.Watched() {
		s.Witness = &failover.Witness{
			ByHub: w.By == "hub", Sign: sign, ReadsCopy: w.Ready && w.Storage == flink.StorageCopy,
			Outdated:  command.Takes(view, j, command.CancelMove) || w.Term != a.Term || f.silence(w.To) > presence.GetsNoJobsAfter,
			AfterFail: slices.ContainsFunc(f.failedSince(j, clusterUID), func(h store.Home) bool { return time.Since(h.At) < sign.Age }),
		}
	}
	return s
}

func (f *Fleet) takeStep(ctx context.Context, j store.Job, step failover.Step) {
	switch step.Action {
	case failover.Wait:
		f.hold(ctx, j, step.Why)
	case failover.EndWitness:
		f.standDown(ctx, j, step.Why)
	case failover.CancelMove:
		_, err := f.Watches.CancelMove(ctx, "hub", j.Tenant, j.Name)
		f.did(j, err)
	case failover.TakeOver:
		err := f.Watches.TakeOver(ctx, j.Tenant, j.Name, j.Trial.ID, step.Why)
		if _, refused := errors.AsType[*flink.Invalid](err); !f.did(j, err) && refused { // such as by a cordon since the watch began
			f.standDown(ctx, j, "the witness's cluster may no longer take the job")
		}
	case failover.Nothing, failover.StartWitness:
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
		leaving[i] = f.jobOf(view, j, c.UID)
		closed := leaving[i].Unfit
		leaving[i].Pinned, leaving[i].Unfit = false, f.failedLately(j, c.UID)
		for _, other := range clusters {
			if why := closed[other.UID]; why != "" {
				leaving[i].Unfit[other.UID] = why
			}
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
		default:
			f.takeStep(ctx, j, failover.WithoutTarget(f.silentJob(view, j, c.UID), strings.TrimSuffix(s.Why, ".")))
		}
	}
}
