package measure

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
)

// Config says what to measure of a hub.
type Config struct {
	contest.Plan

	Seeds  *hubs.Seeds
	Dir    string // for the files of a run
	Layout hubs.Layout
	Starts []int // numbers of jobs to start with
	Agents int   // how many connect
}

// Hub measures one hub, once.
func Hub(ctx context.Context, c Config) error {
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	defer os.RemoveAll(c.Dir)
	if c.Any() || c.Wanted("statuses") {
		if err := c.withFleet(ctx); err != nil {
			return err
		}
	}
	if c.Wanted("start") {
		for _, jobs := range c.Starts {
			if err := c.start(ctx, jobs); err != nil {
				return fmt.Errorf("start with %d jobs: %w", jobs, err)
			}
		}
	}
	return nil
}

// withFleet measures a fresh copy of a hub with its agents connected.
func (c Config) withFleet(ctx context.Context) error {
	dir := filepath.Join(c.Dir, "hub")
	defer os.RemoveAll(dir)
	uids, err := c.Seeds.Copy(ctx, c.Layout, dir)
	if err != nil {
		return err
	}
	f, err := newFleet(ctx, c, dir, uids)
	if err != nil {
		return err
	}
	defer f.close()
	if err := f.Start(ctx); err != nil {
		return err
	}
	if err := f.Connect(ctx); err != nil {
		return err
	}
	if err := c.Run(ctx, f); err != nil {
		return err
	}
	if c.Wanted("statuses") {
		if err := c.statuses(ctx, f); err != nil {
			return fmt.Errorf("statuses: %w", err)
		}
	}
	return nil
}
