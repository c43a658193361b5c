package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
	"github.com/waterwheel-io/waterwheel/e2e/bench/measure"
)

// system is what takes its turn in each round.
type system struct {
	name    string
	measure func(ctx context.Context, report func(metric string, value float64)) error
}

// systems builds what is to be measured.
func (o options) systems(ctx context.Context, dir string) ([]system, error) {
	var all []system
	for i, h := range o.hubs {
		if h.path == thisCheckout {
			var err error
			if h.path, err = build(ctx, checkout, "./cmd/waterwheel-hub", dir); err != nil {
				return nil, err
			}
		}
		seeds := &hubs.Seeds{Program: h.path, Dir: filepath.Join(dir, fmt.Sprint("seeds-", i)), Say: say}
		all = append(all, system{h.name, func(ctx context.Context, report func(string, float64)) error {
			return measure.Hub(ctx, measure.Config{
				Seeds: seeds, Dir: filepath.Join(dir, fmt.Sprint("hub-", i)),
				Layout: o.layout, Starts: o.starts, Agents: o.agents,
				Effort: o.effort, Report: report, Wanted: func(step string) bool { return slices.Contains(o.only, step) },
			})
		}})
	}
	for _, name := range o.peers {
		program, err := build(ctx, peers, "./"+name, dir)
		if err != nil {
			return nil, err
		}
		all = append(all, system{name, func(ctx context.Context, report func(string, float64)) error {
			return o.peer(ctx, program, filepath.Join(dir, "data-"+name), report)
		}})
	}
	return all, nil
}
