package jobs

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// A marker in the state storage ends a term for good. A job that is to run in the same cluster again needs a new term there.

func fenced(st flink.Status) bool { return st.Situation == string(plan.Fenced) }

// leaveFencedTerm gives a job a new term in its cluster, if that reports the present one as ended. The caller writes the order.
func (s *Service) leaveFencedTerm(t *store.Txn, j *store.Job) {
	if a, _ := t.Assignment(j.UID); fenced(s.said(a.ClusterUID, j.UID, a.Term).Status) {
		a.Term, a.Since, a.Why = nextTerm(j, a), t.Now(), "its term was fenced"
		t.PutAssignment(a)
	}
}

// resumeFenced restarts a job that a canceled failover has stopped. Of any other marker the hub does not know whether the job runs
// elsewhere, so a person has to ask for that.
func (s *Service) resumeFenced(ctx context.Context, uid string) error {
	due := func(j store.Job, a flink.Assignment) bool {
		m := j.Move
		canceled := m != nil && m.Kind == move.Rescue && m.Canceled && m.Settled() && m.Term == a.Term
		return canceled && !j.Deleting && j.Unclear == "" && fenced(s.said(a.ClusterUID, uid, a.Term).Status)
	}
	view := s.store.View()
	j, _ := view.Job(uid)
	if a, _ := view.Assignment(uid); !due(j, a) {
		return nil
	}
	audit := store.Audit{Who: "hub", Verb: "job.restart", Object: object(j.Tenant, j.Name)}
	_, err := s.changeMove(ctx, audit, j.Tenant, j.Name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		if !due(*j, a) {
			return nil
		}
		*j = s.store.Reported(*j, a.ClusterUID)
		s.leaveFencedTerm(t, j)
		j.Fallback = interrupted(*j)
		j.Restart, j.RestartFrom, j.Unsaved, j.UpdatedAt = j.Restart+1, "", false, t.Now()
		t.Note("in a new term, since its failover was canceled")
		_, err := s.rewrite(t, *j)
		return err
	})
	return err
}

// unfitForAuto refuses to switch on automatic failover for a job whose run has reported limits. After an edit of the program, only
// the next run can tell.
func unfitForAuto(have store.Job, c change) (faults []flink.Fault) {
	running := c.heard.Fence.Known() && c.heard.ObservedGeneration == have.Generation && flink.SameRun(have.Spec, c.want.Spec)
	if !c.want.Spec.Failover.Auto() || have.Spec.Failover.Auto() || !running || len(c.faults) > 0 {
		return nil
	}
	for _, why := range c.heard.Fence.Sentences() {
		faults = append(faults, flink.RefuseAutoFailover(why))
	}
	return faults
}
