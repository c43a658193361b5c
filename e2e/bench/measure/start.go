package measure

import (
	"context"

	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
)

// start starts a hub with a number of jobs, until it answers.
func (c Config) start(ctx context.Context, jobs int) error {
	l := c.Layout
	l.Jobs = jobs
	dir, _, err := c.Seeds.Get(ctx, l)
	if err != nil {
		return err
	}
	h, err := hubs.New(ctx, c.Seeds.Program, dir)
	if err != nil {
		return err
	}
	defer h.Close()
	if err := h.Start(ctx); err != nil {
		return err
	}
	return c.Started(ctx, h.Server, jobs, func(ctx context.Context) error { return h.ReadJob(ctx, l, jobs-1) })
}
