package jobs

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// followUpFailover does what a report can call for after a failover is over.
func (s *Service) followUpFailover(ctx context.Context, uid string) error {
	_, _, searchErr := s.decideIfDue(ctx, uid, "hub", "job.rescue", move.SearchAgain{})
	_, _, resumeErr := s.decideIfDue(ctx, uid, "hub", "job.restart", move.ResumeFenced{})
	return errors.Join(searchErr, resumeErr)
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
