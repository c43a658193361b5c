package hub

import (
	"context"
	"io/fs"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"time"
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

// memoryLimit is nine tenths of what the container may use; the rest is for the pages of the store's file. Not ok: it has no limit.
func memoryLimit(root fs.FS) (bytes int64, ok bool) {
	for _, name := range []string{"memory.max", "memory/memory.limit_in_bytes"} { // cgroup v2 and v1
		text, _ := fs.ReadFile(root, name) // one of them is missing
		if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 && n < 1<<50 {
			return n / 10 * 9, true
		}
	}

	return 0, false
}

// collect sets how often garbage is collected, until ctx ends. GOGC and GOMEMLIMIT in the environment have the last word.
func collect(ctx context.Context) error {
	if limit, ok := memoryLimit(os.DirFS("/sys/fs/cgroup")); ok && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(limit)
	}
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
