package hub

import (
	"context"

	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// loopsOf are the tasks that change jobs and tokens by themselves. Each logs a write that fails, and tries it again.
func (h *Hub) loopsOf(desired *jobs.Service) []run.Task {
	loop := func(name, failure string, keep func(context.Context, func(error))) run.Task {
		return run.Task{Name: name, Run: func(ctx context.Context) error {
			keep(ctx, func(err error) { h.log.Error(failure, telemetry.Err(err)) }) //nolint:sloglint // each caller gives a literal
			return nil
		}}
	}
	return []run.Task{
		loop("moves", "a move cannot continue yet", func(ctx context.Context, failed func(error)) {
			if err := desired.TellRules(ctx); err != nil && ctx.Err() == nil {
				h.log.Error("some jobs do not have the new rules of their tenant yet: set them again", telemetry.Err(err))
			}
			desired.Moves(ctx, failed)
		}),
		loop("pins", "the list of snapshots that other jobs need is out of date", desired.Pins),
		loop("fallbacks", "the last good version cannot be saved yet", desired.SaveFallbacks),
		loop("deleted jobs", "old deleted jobs cannot be forgotten yet", desired.ForgetDeleted),
		loop("rollouts", "a rollout cannot continue yet", desired.RollOut),
		loop("tokens", "the last use of tokens cannot be saved yet", h.expiry.SaveUses),
		loop("secrets", "", func(ctx context.Context, _ func(error)) { desired.KeepRenewing(ctx) }),
	}
}
