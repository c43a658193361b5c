package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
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
		if old.State != store.ClusterRemoved {
			continue
		}
		for _, uid := range view.JobsOf(old.UID) {
			j, _ := view.Job(uid)
			stage := command.StageOf(view, j, store.StatusRow{})
			isLeft := stage == command.HolderRemoved || stage == command.Stranded
			if next, _ := view.Successor(old, j.Tenant); isLeft && next.UID == c.UID {
				jobs = append(jobs, f.jobOf(view, j, old.UID))
			}
		}
	}
	return jobs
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
		switch {
		case c.State == store.ClusterRemoved:
			f.passToSuccessor(ctx, &view, c)
		case c.Replaced && f.canTakeOver(c):
			for _, uid := range view.JobsOf(c.UID) {
				j, _ := view.Job(uid)
				f.comeBack(ctx, &view, j, c, c.UID)
			}
		}
	}
}

func (f *Fleet) canTakeOver(c store.Cluster) bool { return !c.Awaited() && f.Live(c.UID).Up }

// passToSuccessor gives the successor of a removed cluster its jobs, and the failovers that wait for it.
func (f *Fleet) passToSuccessor(ctx context.Context, view *store.View, removed store.Cluster) {
	for _, uid := range view.JobsOf(removed.UID) {
		j, _ := view.Job(uid)
		if next, ok := view.Successor(removed, j.Tenant); ok && f.canTakeOver(next) {
			f.comeBack(ctx, view, j, next, removed.UID)
		}
	}
	for _, j := range view.Moving() {
		if next, ok := view.Successor(removed, j.Tenant); ok && f.canTakeOver(next) && awaits(view, j, removed.UID) {
			f.rescue(ctx, j, next)
		}
	}
}

// comeBack has a job that a cluster had go on in the one that took its place.
func (f *Fleet) comeBack(ctx context.Context, r reader, j store.Job, now store.Cluster, had string) {
	row, _ := f.Store.Status(j.UID)
	unknown := had != now.UID || command.HolderHas(r, j, row, move.TermForgotten)
	// A move out of the cluster, such as that of a drain, is undone without the job's record, and brings nothing back. Nor does a
	// failover that is canceled before the job has a new term.
	holder, _ := r.Assignment(j.UID)
	isCalledOff := j.Move != nil && j.Move.Canceled && j.Move.Term == holder.Term
	again := j.Move != nil && j.Move.Began.After(now.JoinedAt) && (j.Move.IsFailover() && !isCalledOff || j.Move.From != had)
	needsRescue := unknown && !again && row.LastWords().State != flink.Finished
	// A move would wait for ever for a removed cluster to say that it does not run the job.
	isFree := command.Takes(r, j, command.Upkeep) || command.StageOf(r, j, store.StatusRow{}) == command.Stranded
	if needsRescue && isFree {
		f.rescue(ctx, j, now)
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
