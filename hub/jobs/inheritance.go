package jobs

import (
	"context"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// settleInheritance settles the jobs that the hub would now pass from a removed cluster to its successor, whose offer lacks them.
// The hub had the time to do that before its loss, so they were probably deleted or moved since.
func (s *Service) settleInheritance(ctx context.Context, successorUID string) error {
	view := s.store.View()
	for _, removed := range view.Clusters() {
		if removed.State != store.ClusterRemoved {
			continue
		}
		for _, uid := range view.JobsOf(removed.UID) {
			j, _ := view.Job(uid)
			said, _ := s.store.Status(uid)
			next, _ := view.Successor(removed, j.Tenant)
			wouldBePassed := next.UID == successorUID && !j.Moving() && !j.Deleting && said.LastWords().State != flink.Finished
			if !wouldBePassed {
				continue
			}
			_, err := s.store.Write(ctx, store.Audit{Who: "restore", Verb: "job.recover", Object: uid}, func(t *store.Txn) error {
				if a, _ := t.Assignment(uid); a.ClusterUID == removed.UID {
					lacking := store.FeedRow{ClusterUID: successorUID, UID: uid, Tenant: j.Tenant, Term: a.Term}
					s.settleOrder(t, lacking, recovery.Order{Inherits: true})
				}
				return nil
			})
			if err != nil {
				return fmt.Errorf("settle job %s of removed cluster %s: %w", uid, removed.Name, err)
			}
		}
	}
	return nil
}

// isLeftBehind reports whether a job is still in a cluster that was removed, which can never confirm it.
func isLeftBehind(t *store.Txn, j store.Job) bool {
	return command.IsRemoved(holderOf(t, j)) && !j.Moving()
}

// isNameAwaited reports whether a later job waits for the name of a job. That proves a deletion which a restored hub has lost, and a
// failover would run the job a second time, from older state.
func isNameAwaited(t *store.Txn, j store.Job) bool {
	return slices.ContainsFunc(j.Namesakes, func(n store.Namesake) bool {
		_, isQueued := queued(t, n)
		return isQueued
	})
}
