package speed

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

// Option tells the launcher which rules apply, and begins the keys of its other options. Without it, a plan gets no rule.
const Option = "waterwheel.speed"

// Facts are what the rules know of a run.
type Facts struct {
	Spec flink.Spec
	// Given are the options that the cluster, the spec and its SQL set.
	Given map[string]string
	// MayUseRocksDB is also true if a program can choose its backend.
	MayUseRocksDB bool
	// Of a TaskManager.
	DeclaredMiB, HeapMiB int64
	// OverheadMiB is what a TaskManager leaves to the JVM itself.
	OverheadMiB int64
}

// Choice is what the rules add to a run.
type Choice struct {
	Options map[string]string // of Flink
	JVM     []string          // of TaskManagers; they replace earlier flags for the same
	applied []string
}

const (
	// roomyMiB is the least TaskManager that can spare memory for speed. A smaller one is close to its limit.
	roomyMiB = 1024
	// shortPausesMiB is the largest heap whose whole collection ends well before a heartbeat is missed.
	shortPausesMiB = 2048
	// rowsPerMiB of heap may wait in mini-batches: that is a quarter of it, with 1 KiB for each row in both phases.
	rowsPerMiB = 128

	keyDebloat = "taskmanager.network.memory.buffer-debloat.enabled"
	keyBloom   = "state.backend.rocksdb.use-bloom-filter"
	// Without it, a filter that does not stay in the cache is read whole for each key.
	keyPartitioned = "state.backend.rocksdb.memory.partitioned-index-filters"
)

var (
	setsPages     = regexp.MustCompile(`HugePages|LargePages`)
	setsHeap      = regexp.MustCompile(`^-Xm[sx]|HeapSize|RAMPercentage`)
	setsCollector = regexp.MustCompile(`^-XX:.*(GC|G1|NewRatio|NewSize)|^-Xmn`)
)

// Choose applies the rules to a run.
func Choose(f Facts) Choice {
	c := Choice{Options: map[string]string{}}
	if !f.Spec.Optimizes() {
		return c
	}
	if !f.gives(keyDebloat) && !IsBatch(f.Given) {
		c.switchOn(smallBuffers, keyDebloat)
	}
	if f.canSpareMemory() && !f.givesFlag(setsPages) {
		c.addFlags(hugePages, "-XX:+UseTransparentHugePages")
	}
	if f.canSpareMemory() && !f.givesFlag(setsHeap) {
		c.addFlags(fullHeap, fmt.Sprintf("-Xms%dm", f.HeapMiB))
	}
	if f.gainsFromParallelCollector() {
		c.addFlags(collector, "-XX:+UseParallelGC")
		if !f.MayUseRocksDB { // state must fit into the old generation, which then has three quarters
			c.JVM = append(c.JVM, "-XX:NewRatio=3")
		}
	}
	if f.MayUseRocksDB && !f.gives(keyBloom, keyPartitioned, "state.backend.rocksdb.predefined-options", "state.backend.rocksdb.options-factory") {
		c.switchOn(bloomFilters, keyBloom, keyPartitioned)
	}
	c.Options[Option] = strings.Join(c.applied, " ")
	if delay := f.Spec.Delay(); delay > 0 {
		c.Options[Option+".max-delay"] = strconv.FormatInt(delay.Milliseconds(), 10)
		c.Options[Option+".held-rows"] = strconv.FormatInt(f.HeapMiB*rowsPerMiB/int64(max(f.Spec.TaskManager.Slots, 1)), 10)
	}
	return c
}

// IsBatch reports whether a job's options let it run in batch mode. Such a job gets no buffer debloating: it takes no checkpoints, and
// a hybrid shuffle of Flink 1.20 fails when the size of a buffer changes.
func IsBatch(given map[string]string) bool {
	return strings.EqualFold(strings.TrimSpace(given["execution.runtime-mode"]), "BATCH") ||
		strings.Contains(strings.ToUpper(given["execution.batch-shuffle-mode"]), "HYBRID")
}

// canSpareMemory reports whether the JVM may use all that it was given. Without its margin, it lives beside RocksDB on the unused heap.
func (f Facts) canSpareMemory() bool {
	return f.DeclaredMiB >= roomyMiB && (!f.MayUseRocksDB || f.OverheadMiB >= memory.JVMMargin)
}

// gainsFromParallelCollector leaves out programs, whose need for short pauses is not known, and small TaskManagers, which have the
// serial collector.
func (f Facts) gainsFromParallelCollector() bool {
	runsOnlySQL := f.Spec.SQL != "" && f.Spec.ShareWith == ""
	hasMediumHeap := f.DeclaredMiB > roomyMiB && f.HeapMiB <= shortPausesMiB
	return runsOnlySQL && hasMediumHeap && !f.givesFlag(setsCollector)
}

func (f Facts) gives(keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return f.Given[key] != "" })
}

func (f Facts) givesFlag(like *regexp.Regexp) bool {
	return slices.ContainsFunc(f.Spec.JVMFlags(), like.MatchString)
}

func (c *Choice) switchOn(rule string, keys ...string) {
	c.applied = append(c.applied, rule)
	for _, key := range keys {
		c.Options[key] = "true"
	}
}

func (c *Choice) addFlags(rule string, flags ...string) {
	c.applied, c.JVM = append(c.applied, rule), append(c.JVM, flags...)
}
