package jobs

import (
	"cmp"
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Move has a job go to another cluster, with its state. If its cluster was removed, it continues from its newest snapshot.
func (s *Service) Move(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.carryOut(ctx, "job.move", tenant, name, command.Command{Verb: command.Move, By: who}, s.saveEvent, to)
}

// Rescue has a job continue in another cluster from its newest snapshot. Its cluster is taken for lost, and is not
// asked. to may be the name of the job's own cluster, whose agent was replaced.
func (s *Service) Rescue(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.carryOut(ctx, "job.rescue", tenant, name, command.Command{Verb: command.FailOver, By: who}, s.saveEvent, to)
}

// CancelMove has a job that is moving stay where it was, or go back.
func (s *Service) CancelMove(ctx context.Context, who, tenant, name string) (store.Job, error) {
	return s.carryOut(ctx, "job.move-cancel", tenant, name, command.Command{Verb: command.CancelMove, By: who}, s.saveEvent)
}

// Try has a cluster check whether it can take a job over. The job stays where it is.
func (s *Service) Try(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.carryOut(ctx, "job.try", tenant, name, command.Command{Verb: command.Request, By: who}, func(t *store.Txn, d *decided) error {
		switch j := d.Job; {
		case j.Watched():
			return &Conflict{Field: "status.trial", Want: "over", Have: string(j.Trial.Phase), Remedy: "the job's cluster is silent, and a run stands by for it in " + clusterName(t, j.Trial.To)}
		case j.Trial != nil && j.Trial.Phase == move.Preparing:
			return &Conflict{Field: "status.trial", Want: "over", Have: string(j.Trial.Phase), Remedy: "another cluster is being checked for the job; try again in a minute"}
		}
		return s.decide(t, &d.Job, move.StartCheck{To: d.To.UID, By: who}, d.To.UID)
	}, to)
}

// targetOf is the cluster of a name, and what stands against a move of a job there.
func (s *Service) targetOf(t *store.Txn, j store.Job, to string) (target command.Target) {
	target.Cluster, _ = t.ClusterByName(to)
	_, target.HasOrder = t.Order(target.UID, j.UID)
	clusters := seenBy(t, j.Tenant)
	c, ok := clusters.ClusterByName(to)
	var remedy string
	switch holder := holderOf(t, j); {
	case to == "":
		remedy = "is required: the name of a cluster"
	case !ok:
		remedy = clusterRemedy(clusters, to)
	case holder.UID == c.UID:
		remedy = "the job is there already"
	default:
		remedy = cmp.Or(takesNone(c, j.Spec.Placement), s.unserved(c, j.Tenant),
			t.CannotOpen(c, j.Tenant, t.NeededIn(c, s.store.Reported(j, holder.UID))...), s.takesNoUploads(c, j.UID, j.Spec))
	}
	if remedy == "" && stillThere(t, j, c) {
		remedy = command.CleansUp
	}
	if remedy != "" {
		target.Unfit = &Invalid{Faults: []flink.Fault{{Field: "cluster", Value: to, Remedy: remedy}}}
	}
	return target
}

// takesNone is why a cluster gets no job with a placement; empty: it may.
func takesNone(c store.Cluster, p flink.Placement) string {
	switch lacks := place.Lacks(c.Name, c.Labels, p.Selector); {
	case c.State != store.ClusterJoined:
		return "its agent has not joined yet"
	case c.Banned:
		return "the cluster is banned: use another"
	case c.Cordoned:
		return fmt.Sprintf("the cluster is cordoned: use another, or run `waterwheel uncordon %s`", c.Name)
	case lacks != "":
		return "spec.placement.selector does not allow it: the cluster does not have " + lacks
	}
	return ""
}

// stillThere reports whether a cluster has something of a job left, and was not only asked whether it can run it.
func stillThere(t *store.Txn, j store.Job, c store.Cluster) bool {
	_, told := t.Order(c.UID, j.UID)
	checked := j.Trial != nil && j.Trial.Phase == move.Preparing && j.Trial.To == c.UID
	takesPart := j.Moving() && (j.Move.From == c.UID || j.Move.To == c.UID)
	return told && !checked && !takesPart
}
