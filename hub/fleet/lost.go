package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// PlanFailOver says what FailOver would do.
func (f *Fleet) PlanFailOver(name string, to []string) ([]place.Planned, error) {
	view := f.Store.View()
	c, ok := view.ClusterByName(name)
	if !ok {
		return nil, ErrNoCluster
	}
	if err := errors.Join(checkDrain(name, to, 0), known(&view, "to", to)); err != nil {
		return nil, err
	}
	w, all := f.census(&view)
	sources := map[string]string{}
	for _, arriving := range f.waitingFor(&view, c) {
		sources[arriving.UID], arriving.At = arriving.At, c.UID
		all = append(all, arriving)
	}
	for i := range all {
		if j, _ := view.Job(all[i].UID); !command.Takes(view, j, command.Upkeep) && command.Takes(view, j, command.FailOver) {
			all[i].Held = "" // that move does not come to its end
		}
		if j, _ := view.Job(all[i].UID); j.Spec.Failover.Auto() {
			all[i].Pinned = false
		}
	}
	var out []place.Planned
	for _, s := range w.Leave(c.UID, all, to) {
		s.Job.At = cmp.Or(sources[s.Job.UID], s.Job.At)
		out = append(out, f.planned(&view, s, true))
	}
	return out, nil
}

// waitingFor are the jobs that are to continue in a cluster, and would wait for ever if it is lost: those that fail over to it, and
// those of a removed cluster whose name it has. The cluster that a job is at may be removed.
func (f *Fleet) waitingFor(view *store.View, c store.Cluster) (jobs []place.Job) {
	for _, j := range view.Moving() {
		if awaits(view, j, c.UID) && j.Move.From != c.UID {
			jobs = append(jobs, f.jobOf(view, j, j.Move.From))
		}
	}
	for _, old := range view.Clusters() {
		if !succeeds(c, old) {
			continue
		}
		for _, uid := range view.JobsOf(old.UID) {
			j, _ := view.Job(uid)
			stage := command.StageOf(view, j, store.StatusRow{})
			if isLeft := stage == command.HolderRemoved || stage == command.Stranded; isLeft && inherits(view, c, old.UID, j.Tenant) {
				jobs = append(jobs, f.jobOf(view, j, old.UID))
			}
		}
	}
	return jobs
}

// succeeds reports whether a cluster has joined with the name of a removed one. One from before the removal came back after a restore,
// and has the jobs already that were to continue there.
func succeeds(next, old store.Cluster) bool {
	tookName := old.State == store.ClusterRemoved && next.Name == old.Name
	return tookName && next.State == store.ClusterJoined && !next.CreatedAt.Before(old.RemovedAt)
}

// CheckReconnect refuses to take a cluster for lost whose agent has not had the time to connect since the hub started.
func (f *Fleet) CheckReconnect(c store.Cluster) error {
	left := f.agent(f.Live(c.UID)).ExpectedFor()
	if c.State != store.ClusterJoined || left == 0 {
		return nil
	}
	up := (presence.ReconnectsWithin - left).Truncate(time.Second)
	return &flink.Conflict{Field: "cluster " + c.Name, Want: "known to be down", Have: "still expected to reconnect", Remedy: fmt.Sprintf(
		"the hub started %s ago, and a healthy agent needs up to %s to connect. If the cluster is down, try again in %s", up, presence.ReconnectsWithin, presence.ReconnectsWithin-up)}
}

// FailOver has the jobs of a cluster continue elsewhere, each from its newest complete snapshot. A person has confirmed that the
// cluster is down; one whose agent is connected is not. The cluster gets no new jobs until somebody uncordons it.
func (f *Fleet) FailOver(ctx context.Context, who, name string, to []string) ([]place.Planned, error) {
	plan, err := f.PlanFailOver(name, to)
	if err != nil {
		return nil, err
	}
	_, err = f.change(ctx, store.Audit{Who: who, Verb: "cluster.fail-over", Object: name, Detail: "to " + list(to)}, name, func(t *store.Txn, c *store.Cluster) error {
		if a := f.agent(f.Live(c.UID)); a.IsSpeaking() {
			return &flink.Conflict{Field: "cluster " + name, Want: "down", Have: "connected", Remedy: fmt.Sprintf(
				"its agent last reported %s ago. To move its jobs, use `waterwheel drain %s`. If it was lost just now, try again in %s",
				a.Quiet().Round(time.Second), name, presence.MayFailOverAfter-a.Quiet().Truncate(time.Second))}
		}
		if err := f.CheckReconnect(*c); err != nil {
			return err
		}
		if c.Awaited() {
			return recovery.Refusal(recovery.Awaited(name))
		}
		c.Cordoned, c.Drain = true, nil
		c.AddEvent(store.ClusterWasFailedOver, t.Now(), who)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for i := range plan {
		p := &plan[i]
		if p.To == "" {
			continue
		}
		if _, err := f.Jobs.Rescue(ctx, who, p.Tenant, p.Name, p.To); err != nil {
			p.To, p.Why = "", err.Error()
		}
	}
	return plan, nil
}

// replacements brings back the jobs of clusters that somebody replaced: by an agent that took the place of a lost one, or by a new
// cluster with the name of a removed one.
func (f *Fleet) replacements(ctx context.Context) {
	view := f.Store.View()
	for _, c := range view.Clusters() {
		if c.State != store.ClusterRemoved {
			f.comeBack(ctx, &view, c, c.UID)
			continue
		}
		if next, _ := view.ClusterByName(c.Name); succeeds(next, c) {
			f.comeBack(ctx, &view, next, c.UID)
			f.redirect(ctx, &view, next, c.UID)
		}
	}
}

// comeBack has the jobs that a cluster had go on in the one that took its place.
func (f *Fleet) comeBack(ctx context.Context, r reader, now store.Cluster, had string) {
	if had == now.UID && !now.Replaced || now.Awaited() || !f.Live(now.UID).Up {
		return
	}
	for _, uid := range r.JobsOf(had) {
		j, _ := r.Job(uid)
		row, _ := f.Store.Status(uid)
		unknown := had != now.UID || row.Before != nil || row.Status.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost
		// A move out of the cluster, such as that of a drain, is undone without the job's record, and brings nothing back.
		again := j.Move != nil && j.Move.Began.After(now.JoinedAt) && (j.Move.IsFailover() || j.Move.From != had)
		needsRescue := unknown && !again && row.LastWords().State != flink.Finished
		// A move would wait for ever for a removed cluster to say that it does not run the job.
		isFree := command.Takes(r, j, command.Upkeep) || command.StageOf(r, j, store.StatusRow{}) == command.Stranded
		if needsRescue && isFree && (had == now.UID || inherits(r, now, had, j.Tenant)) {
			f.rescue(ctx, j, now)
		}
	}
}

// redirect has the failovers that wait for a removed cluster go to the one that took its name.
func (f *Fleet) redirect(ctx context.Context, view *store.View, now store.Cluster, had string) {
	if now.Awaited() || !f.Live(now.UID).Up {
		return
	}
	for _, j := range view.Moving() {
		if awaits(view, j, had) && inherits(view, now, had, j.Tenant) {
			f.rescue(ctx, j, now)
		}
	}
}

// awaits reports whether a job's failover waits for a cluster as its target.
func awaits(view *store.View, j store.Job, clusterUID string) bool {
	return command.StageOf(view, j, store.StatusRow{}) == command.AwaitsTarget && j.Move.To == clusterUID
}

func (f *Fleet) rescue(ctx context.Context, j store.Job, to store.Cluster) {
	if _, err := f.Jobs.Rescue(ctx, "hub", j.Tenant, j.Name, to.Name); err != nil {
		f.failed("replaced cluster", j, err)
	}
}

// inherits reports whether a tenant's jobs go by themselves from a removed cluster to the new one with its name. A name is no proof
// of the owner: an open cluster gets nothing from one that had tenants.
func inherits(r reader, now store.Cluster, had, tenant string) bool {
	old, _ := r.Cluster(had)
	return now.OwnedBy(tenant) || now.Open() && old.Open() && !r.OwnsClusters(tenant)
}
