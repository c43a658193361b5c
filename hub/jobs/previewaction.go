package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// PreviewRestart says what Restart or RestartUnsaved would do, and is refused for the same reasons.
func (s *Service) PreviewRestart(ctx context.Context, tenant, name, from string, unsaved bool) (preview.Outcome, error) {
	if err := checkFrom(from); err != nil {
		return preview.Outcome{}, err
	}
	return s.previewAction(ctx, tenant, name, func(t *store.Txn, j store.Job, now *preview.Job) (preview.Outcome, error) {
		holder := holderOf(t, j)
		switch err := s.ownPath(t, j, "from", from); {
		case err != nil:
			return preview.Outcome{}, err
		case j.Deleting:
			return preview.Outcome{}, deletingConflict()
		case j.AwaitsTarget():
			holder, _ = t.Cluster(j.Move.To)
			now.Status = flink.Status{Snapshot: now.Status.Snapshot} // the rest is of the lost cluster
			now.Status.State = flink.Failed
		case j.Moving():
			return preview.Outcome{}, movingConflict(j)
		default:
			if err := restartable(t, j, now.Status, from); err != nil {
				return preview.Outcome{}, err
			}
		}
		forbidden := s.forbidden(t, holder.UID, tenant, j.Spec, namedPath{"restart --from", from})
		return preview.OfRestart(now, s.clusterNow(holder), preview.RestartRequest{From: from, NoSavepoint: unsaved, Forbidden: forbidden}), nil
	})
}

// PreviewDelete says what Delete would do.
func (s *Service) PreviewDelete(ctx context.Context, tenant, name string, policy flink.DeletePolicy) (preview.Outcome, error) {
	if err := checkPolicy(policy); err != nil {
		return preview.Outcome{}, err
	}
	return s.previewAction(ctx, tenant, name, func(t *store.Txn, j store.Job, now *preview.Job) (preview.Outcome, error) {
		if j.AwaitsTarget() && policy != flink.DeleteOrphan {
			policy = flink.DeleteCancel
		}
		return preview.OfDelete(now, s.clusterNow(holderOf(t, j)), policyFor(j, policy)), nil
	})
}

// PreviewMove says what Move would do, without asking the target.
func (s *Service) PreviewMove(ctx context.Context, tenant, name, to string) (preview.Outcome, error) {
	return s.previewAction(ctx, tenant, name, func(t *store.Txn, j store.Job, now *preview.Job) (preview.Outcome, error) {
		from := s.sourceNow(t, j)
		var target store.Cluster
		var err error
		if from.Absence == preview.Removed {
			var faults []flink.Fault
			if target, faults = s.movesTo(t, j, to); len(faults) > 0 {
				err = &Invalid{Faults: faults}
			}
		} else {
			target, err = s.target(t, j, to)
			err = cmp.Or(err, s.free(j))
		}
		if err != nil {
			return preview.Outcome{}, err
		}
		return preview.OfMove(now, from, s.clusterNow(target), s.forbidden(t, target.UID, tenant, now.RunningSpec(), snapshotOf(now))), nil
	})
}

// sourceNow is the cluster that a job would move from. One that a failover has given up counts as removed.
func (s *Service) sourceNow(t *store.Txn, j store.Job) preview.Cluster {
	from := s.clusterNow(holderOf(t, j))
	if j.AwaitsTarget() {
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

func (s *Service) previewAction(ctx context.Context, tenant, name string,
	outcomeOf func(*store.Txn, store.Job, *preview.Job) (preview.Outcome, error),
) (preview.Outcome, error) {
	heard := s.heard(tenant, name)
	var o preview.Outcome // written in the committer's turn: read only after errPreviewed
	_, err := s.store.Write(ctx, store.Audit{Who: "hub", Verb: "job.preview", Object: object(tenant, name)}, func(t *store.Txn) (err error) {
		j, ok := t.JobByName(tenant, name)
		if !ok {
			return ErrNotFound
		}
		if err = changeable(t, j, ""); err == nil {
			o, err = outcomeOf(t, j, s.jobNow(t, j, heard))
		}
		return cmp.Or(err, errPreviewed)
	})
	if !errors.Is(err, errPreviewed) {
		return preview.Outcome{}, fmt.Errorf("job %s: %w", object(tenant, name), err)
	}
	return o, nil
}
