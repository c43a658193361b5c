package jobs

import (
	"cmp"
	"context"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Watch has a run stand by in a cluster for a job whose own cluster is silent, and read the job's heartbeat. The job stays where it
// is.
func (s *Service) Watch(ctx context.Context, who, tenant, name, to string, until time.Time) (store.Job, error) {
	return s.changeMove(ctx, who, "job.watch", tenant, name, func(t *store.Txn, j *store.Job) error {
		if err := s.decide(t, j, move.DropCheck{}); err != nil {
			return err
		}
		d, err := s.admit(t, *j, command.Command{Verb: command.Request}, to)
		if err != nil {
			return err
		}
		if err := s.decide(t, j, move.StartWitness{To: d.To.UID, By: who, Until: until}, d.To.UID); err != nil || j.Watched() {
			return err
		}
		return &Conflict{Field: "job " + name, Want: "running with a fence", Have: "without a heartbeat", Remedy: "upgrade the agents of both clusters, and restart the job"}
	})
}

// EndWatch ends the run that stands by for a job.
func (s *Service) EndWatch(ctx context.Context, tenant, name, why string) error {
	_, err := s.changeMove(ctx, "hub", "job.watch", tenant, name, func(t *store.Txn, j *store.Job) error {
		return s.decide(t, j, move.EndWitness{Why: why})
	})
	return err
}

// TakeOver is Rescue to the cluster that watches a job, if that is still the watch with an id. why is for the audit log.
func (s *Service) TakeOver(ctx context.Context, tenant, name, watch, why string) error {
	_, err := s.changeMove(ctx, "hub", "job.rescue", tenant, name, func(t *store.Txn, j *store.Job) error {
		a, _ := t.Assignment(j.UID)
		sameWitness := j.Watched() && j.Trial.ID == watch && j.Trial.Term == a.Term
		if !sameWitness || !command.Takes(t, *j, command.Upkeep) || !j.Spec.Failover.Auto() {
			return nil
		}
		to := clusterName(t, j.Trial.To)
		d, err := s.admit(t, *j, command.Command{Verb: command.FailOver, By: "hub"}, to)
		if err == nil {
			err = s.decide(t, j, d.Event, d.To.UID)
		}
		t.Note("to " + to + ", automatically: " + why)
		return err
	})
	return err
}

// HoldFailover records why a job's automatic failover waits for a person; empty: it no longer does.
func (s *Service) HoldFailover(ctx context.Context, tenant, name, why string) error {
	_, err := s.changeMove(ctx, "hub", "job.failover-wait", tenant, name, func(t *store.Txn, j *store.Job) error {
		j.FailoverWaits = why
		t.Note(cmp.Or(why, "over"))
		t.PutJob(*j)
		return nil
	})
	return err
}
