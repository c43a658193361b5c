package reconcile

import (
	"context"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// reserve carries out the recorded decision about a job's CPU. A stop or an edit gets all of it before its first action. A failure
// holds nothing else up, and the next pass tries again.
func (r *Reconciler) reserve(ctx context.Context, j *job, p plan.Plan, seen flink.Observed) {
	canResize := slices.ContainsFunc(seen.Runs, func(run flink.RunObserved) bool { return run.Reservation.Least > 0 })
	if r.cfg.Reserve == nil || !canResize || seen.Hold != nil {
		return
	}
	var lowered flink.Run
	if calm(p) && p.Action == nil {
		lowered = p.Memory.Tuning.Reserving.Lowered
	}
	err := r.cfg.Reserve(ctx, j.uid, lowered)
	if err != nil && !j.cannotResize && ctx.Err() == nil {
		j.log.Warn("cannot change the CPU that the job reserves", telemetry.Err(err))
	}
	j.cannotResize = err != nil
}
