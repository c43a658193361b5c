package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Watch has a run stand by in a cluster for a job whose own cluster is silent, and read the job's heartbeat. The job stays where it
// is.
func (s *Service) Watch(ctx context.Context, who, tenant, name, to string, until time.Time) (store.Job, error) {
	return s.changeMove(ctx, store.Audit{Who: who, Verb: "job.watch", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		if err := s.endTrial(t, j); err != nil {
			return err
		}
		target, err := s.target(t, *j, a, to)
		if err != nil {
			return err
		}
		watch := s.departs(t, j, a, departure{to: target, by: who, kind: move.Trial, until: until})
		if !watch.Fences {
			return &Conflict{Field: "job " + name, Want: "fenced", Have: "without a heartbeat", Remedy: "upgrade the agents of both clusters, and restart the job"}
		}
		j.Trial = &watch
		t.Note("from " + target.Name)
		return s.carryOutTrial(t, j)
	})
}

// EndWatch ends the run that stands by for a job.
func (s *Service) EndWatch(ctx context.Context, tenant, name, why string) error {
	_, err := s.changeMove(ctx, store.Audit{Who: "hub", Verb: "job.watch", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, _ flink.Assignment) error {
		if j.Watched() {
			j.Trial = new(*j.Trial)
			j.Trial.Canceled = true
			t.Note("ends: " + why)
			t.PutJob(*j)
		}
		return nil
	})
	return err
}

// TakeOver is Rescue to the cluster that watches a job, if that is still the watch with an id. why is for the audit log.
func (s *Service) TakeOver(ctx context.Context, tenant, name, watch, why string) error {
	_, err := s.changeMove(ctx, store.Audit{Who: "hub", Verb: "job.rescue", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		if !j.Watched() || j.Trial.ID != watch || j.Trial.Term != a.Term || j.Moving() || !j.Spec.Failover.Auto() {
			return nil
		}
		to := clusterName(t, j.Trial.To)
		err := s.rescue(t, j, a, "hub", to)
		t.Note("to " + to + ", automatically: " + why)
		return err
	})
	return err
}

// HoldFailover records why a job's automatic failover waits for a person; empty: it no longer does.
func (s *Service) HoldFailover(ctx context.Context, tenant, name, why string) error {
	_, err := s.changeMove(ctx, store.Audit{Who: "hub", Verb: "job.failover-wait", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, _ flink.Assignment) error {
		if j.FailoverWaits = why; why == "" {
			why = "over"
		}
		t.Note(why)
		t.PutJob(*j)
		return nil
	})
	return err
}

// homesAfter adds what a trial came to. What was found out about the storage stays until another trial finds otherwise.
func homesAfter(homes []store.Home, m move.Move, now time.Time) []store.Home {
	h := store.Home{ClusterUID: m.To, At: now, Ready: m.Ready, Why: m.Why, Took: now.Sub(m.Began), Copy: m.Storage == flink.StorageCopy}
	if !m.Ready && m.Why == "" { // a watch that ended early
		return homes
	}
	if !m.RunsAt.IsZero() {
		h.Took = m.RunsAt.Sub(m.Began)
	}
	if m.Storage == "" {
		h.Copy = slices.ContainsFunc(homes, func(old store.Home) bool { return old.ClusterUID == m.To && old.Copy })
	}
	return store.NewerHome(homes, h)
}
