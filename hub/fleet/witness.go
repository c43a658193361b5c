package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Watches is how a job whose cluster is silent is watched from another one, and taken over: see jobs.Service.
type Watches interface {
	Watch(ctx context.Context, who, tenant, name, to string, until time.Time) (store.Job, error)
	EndWatch(ctx context.Context, tenant, name, why string) error
	TakeOver(ctx context.Context, tenant, name, watch, why string) error
	HoldFailover(ctx context.Context, tenant, name, why string) error
	CancelMove(ctx context.Context, who, tenant, name string) (store.Job, error)
}

// How long a run stands by: for a person who reads the plan, and for the hub, which then starts another.
const (
	personDecides = 10 * time.Minute
	hubWatches    = time.Hour
)

// Witness is PlanFailOver after it has had each job of a silent cluster watched from the cluster that it would go to.
func (f *Fleet) Witness(ctx context.Context, who, name string, to []string) ([]place.Planned, error) {
	plan, err := f.PlanFailOver(name, to)
	view := f.Store.View()
	c, _ := view.ClusterByName(name)
	if err != nil || f.Watches == nil || f.silence(c.UID) == 0 {
		return plan, err
	}
	for i := range plan {
		p := &plan[i]
		j, _ := view.JobByName(p.Tenant, p.Name)
		target, _ := view.ClusterByName(p.To)
		if p.To == "" || !p.Fenced || j.Watched() || !command.Takes(view, j, command.Request) || j.Spec.State == flink.StateSuspended {
			continue
		}
		if why := f.failedLately(j, c.UID)[target.UID]; why != "" {
			p.Sign = fmt.Sprintf("no sign: %s cannot read it: %s", p.To, why)
			continue
		}
		if _, err := f.Watches.Watch(ctx, who, p.Tenant, p.Name, p.To, time.Now().Add(personDecides)); err != nil {
			p.Sign = "no sign: " + err.Error()
			continue
		}
		p.SignPending = true
	}
	return plan, nil
}

// sign is what a job's watch has seen lately; zero: nothing.
func (f *Fleet) sign(j store.Job) flink.LifeSign { return f.Store.Sign(j, time.Now()) }

// signOfLife says in words what is known of a job's life. pending: its watch is about to tell more.
func (f *Fleet) signOfLife(j store.Job, at store.Cluster, st flink.Status) (words string, pending bool) {
	if s := f.sign(j); s.Request != "" {
		return failover.Words(s), false
	}
	heard := f.Live(at.UID).LastSeen
	switch away := f.silence(at.UID); {
	case away > 0 && !heard.IsZero():
		return fmt.Sprintf("not known; its agent is silent for %s", away.Round(time.Second)), j.Watched()
	case heard.IsZero():
		return "not known; its agent has not connected since the hub started", j.Watched()
	case st.State == flink.Running:
		return fmt.Sprintf("still running, last sign %s ago", time.Since(heard).Round(time.Second)), false
	}
	return fmt.Sprintf("%s, as its agent reported %s ago", cmp.Or(st.State, flink.Pending), time.Since(heard).Round(time.Second)), false
}

// stillRuns reports whether a job is known to work now: by its heartbeat, or else by an agent that is connected.
func (f *Fleet) stillRuns(j store.Job, at store.Cluster, st flink.Status) bool {
	if s := f.sign(j); s.Request != "" {
		return failover.Lives(s)
	}
	return st.State == flink.Running && f.silence(at.UID) == 0 && !f.Live(at.UID).LastSeen.IsZero()
}

// cannotFence says why a cluster could not stop a job in another one; empty: it can.
func (f *Fleet) cannotFence(j store.Job, clusterUID string) string {
	switch {
	case !f.Live(clusterUID).Fences:
		return "its agent is too old for that"
	case j.CopyIn(clusterUID):
		return "it reads a copy of the job's state storage"
	}
	return ""
}

// failedSince are the checks of a job that failed since its cluster went silent.
func (f *Fleet) failedSince(j store.Job, at string) []store.Home {
	since := time.Now().Add(-f.silence(at))
	return slices.DeleteFunc(slices.Clone(j.Homes), func(h store.Home) bool { return h.Ready || h.At.Before(since) })
}

// failedLately says of clusters that are not to be asked again yet why they could not stand by. With several, each waits longer, so
// that the others get their turn.
func (f *Fleet) failedLately(j store.Job, at string) map[string]string {
	failed, why := f.failedSince(j, at), map[string]string{}
	for _, h := range failed {
		if time.Since(h.At) < time.Minute+time.Duration(len(failed)-1)*5*time.Minute {
			why[h.ClusterUID] = h.Why
		}
	}
	return why
}
