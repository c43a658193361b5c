package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

// inSimulatedTime are the parts whose tests have no deadline that a busy machine could miss.
var inSimulatedTime = []string{"seeds", "explore", "simulation"}

// awaitTurn waits for the part of another checkout to end. Beside it, Flink and Kubernetes would miss their own deadlines.
func (g gate) awaitTurn(ctx context.Context, p part) (endTurn func(), err error) {
	if slices.ContainsFunc(inSimulatedTime, p.matches) {
		return func() {}, nil
	}
	brief, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if endTurn, err = filecache.Lock(brief, g.turnFile); err == nil || brief.Err() == nil {
		return endTurn, err
	}
	fmt.Fprintln(g.out, "  waiting until the gate of another checkout has ended its part")
	return filecache.Lock(ctx, g.turnFile)
}
