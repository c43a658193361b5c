package hub

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/memlimit"
)

// spareHeap is how much garbage may lie around before it is collected: a hub with little in memory would else collect it many times
// a second under load, which took a sixth of its work.
const spareHeap = 128 << 20

const (
	leastGarbage = 100 // percent of what is in use: Go's own default
	mostGarbage  = 400
)

// garbage is the percentage for debug.SetGCPercent with so much memory in use.
func garbage(inUse uint64) int {
	return int(min(mostGarbage, max(leastGarbage, 100*spareHeap/max(inUse, 1))))
}

// collect sets how often garbage is collected, until ctx ends. GOGC and GOMEMLIMIT in the environment have the last word.
func collect(ctx context.Context) error {
	memlimit.Apply()
	if os.Getenv("GOGC") != "" {
		<-ctx.Done()
		return nil
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	before := debug.SetGCPercent(mostGarbage)
	defer debug.SetGCPercent(before)
	tick := time.NewTicker(10 * time.Second)
	defer tick.Stop()
	for {
		metrics.Read(live)
		debug.SetGCPercent(garbage(live[0].Value.Uint64()))
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}
