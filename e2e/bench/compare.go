package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/figures"
	"github.com/waterwheel-io/waterwheel/e2e/bench/machine"
)

// compare measures all systems in turn and prints the table.
func compare(ctx context.Context, o options) error {
	if err := os.MkdirAll(o.dir, 0o755); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(o.dir, "run-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	systems, err := o.systems(ctx, dir)
	if err != nil {
		return err
	}
	set := new(figures.Set)
	busy := 0.0        // with other work, in percent, at most
	var failed []error // what has failed is missing in the table
	for round := range o.rounds {
		set.NextRound()
		say("round %d of %d", round+1, o.rounds)
		for _, s := range rotated(systems, round) {
			before := machine.Now()
			err := s.measure(ctx, reporter(set, s.name))
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			if err != nil {
				failed = append(failed, fmt.Errorf("round %d: %s: %w", round+1, s.name, err))
				say("%v", failed[len(failed)-1])
			}
			others := before.Others()
			busy = max(busy, others)
			say("%s: other programs took %.0f %% of the processors", s.name, others)
		}
	}
	var names []string
	for _, h := range o.hubs {
		names = append(names, h.name)
	}
	table := func(hubs []string) string {
		return fmt.Sprintf("%s %s. Other programs took up to %.0f %% of the processors.\n",
			figures.Table(set, figures.Rows(o.agents, o.starts), hubs), machine.Hardware(), busy)
	}
	fmt.Println(table(names))
	if o.markdown != "" && len(failed) == 0 { // after a failure, some figures are of fewer rounds
		return publish(o.markdown, table(names[len(names)-1:]))
	}
	return errors.Join(failed...)
}

// rotated has another one begin in each round, since the first may find the machine in another state than the last.
func rotated(systems []system, round int) []system {
	first := round % len(systems)
	return slices.Concat(systems[first:], systems[:first])
}

// reporter keeps figures and shows them.
func reporter(set *figures.Set, system string) func(metric string, value float64) {
	return func(metric string, value float64) {
		set.Add(system, metric, value)
		say("%s: %s %.4g", system, metric, value)
	}
}

// say shows progress.
func say(format string, args ...any) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}
