package jobs

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// PreviewRestart says what Restart or RestartUnsaved would do, and is refused for the same reasons.
func (s *Service) PreviewRestart(_ context.Context, tenant, name, from string, unsaved bool) (preview.Outcome, error) {
	if err := checkFrom(from); err != nil {
		return preview.Outcome{}, err
	}
	c := command.Command{Verb: command.Restart, From: from, Unsaved: unsaved}
	return s.foresee(tenant, name, c, s.saveRestart, func(t *store.Txn, d *decided, now *preview.Job) preview.Outcome {
		holder := d.Holder
		if d.Action == command.CorrectsFailover {
			holder, _ = t.Cluster(d.Job.Move.To)
			now.Status = flink.Status{State: flink.Failed, Snapshot: now.Status.Snapshot} // the rest is of the lost cluster
		}
		if first := s.pendingStart(t, d); first != "" && d.Job.Spec.State == flink.StateSuspended {
			return preview.OfPendingResume(first)
		} else if first != "" {
			return preview.OfPendingStart(s.clusterNow(holder), first)
		}
		return preview.OfRestart(now, s.clusterNow(holder), preview.RestartRequest{
			From: from, NoSavepoint: unsaved, AsFailover: d.Action == command.BecomesFailover,
			Forbidden: s.forbidden(t, holder.UID, tenant, d.Job.Spec, namedPath{"restart --from", from}),
		})
	})
}

// PreviewDelete says what Delete would do.
func (s *Service) PreviewDelete(_ context.Context, tenant, name string, policy flink.DeletePolicy) (preview.Outcome, error) {
	if err := checkPolicy(policy); err != nil {
		return preview.Outcome{}, err
	}
	c := command.Command{Verb: command.Delete, Policy: policy}
	return s.foresee(tenant, name, c, s.saveDeletion, func(t *store.Txn, d *decided, now *preview.Job) preview.Outcome {
		holder := d.Holder
		if movable(t, d.Job).FailsOver() { // the target confirms the deletion
			holder, _ = t.Cluster(d.Job.Move.To)
		}
		return preview.OfDelete(now, s.clusterNow(holder), d.Decision.Policy)
	})
}

// PreviewMove says what Move would do, without asking the target.
func (s *Service) PreviewMove(_ context.Context, tenant, name, to string) (preview.Outcome, error) {
	return s.foresee(tenant, name, command.Command{Verb: command.Move}, s.saveEvent, func(t *store.Txn, d *decided, now *preview.Job) preview.Outcome {
		forbidden := s.forbidden(t, d.To.UID, tenant, now.RunningSpec(), snapshotOf(now))
		return preview.OfMove(now, s.sourceNow(d.Holder, d.Action == command.CorrectsFailover), s.clusterNow(d.To.Cluster), forbidden)
	}, to)
}

// sourceNow is the cluster that a job would move from. One that a failover has given up counts as removed.
func (s *Service) sourceNow(holder store.Cluster, isGivenUp bool) preview.Cluster {
	from := s.clusterNow(holder)
	if isGivenUp {
		from.Absence = preview.Removed
	}
	return from
}

// snapshotOf is the snapshot that a job would arrive with in another cluster.
func snapshotOf(j *preview.Job) namedPath {
	if !j.RunningSpec().Stateful() {
		return namedPath{}
	}
	return namedPath{"the job's snapshot", j.Status.Snapshot.Path}
}

// foresee carries a command out on a copy of the store, and words its decision.
func (s *Service) foresee(tenant, name string, c command.Command, save func(*store.Txn, *decided) error,
	word func(*store.Txn, *decided, *preview.Job) preview.Outcome, to ...string,
) (o preview.Outcome, err error) {
	err = s.store.Rehearse(s.turn(tenant, name, c, func(t *store.Txn, d *decided) error {
		o = word(t, d, s.jobNow(t, d.Job, d.Heard))
		return save(t, d)
	}, to...))
	if err != nil {
		return preview.Outcome{}, fmt.Errorf("job %s: %w", object(tenant, name), err)
	}
	return o, nil
}
