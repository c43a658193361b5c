package speed

import (
	"slices"
	"strings"
	"time"
)

// Rule is one answer about a job's speed, in words.
type Rule struct {
	Name string // as in a status; no-RULE:REASON says that a rule does not apply
	Sets string
	Why  string
}

// The rules that Choose applies.
const (
	smallBuffers = "small-buffers"
	hugePages    = "huge-pages"
	fullHeap     = "full-heap"
	collector    = "collector"
	bloomFilters = "bloom-filters"
)

// rest is the launcher's answer for a job whose checkpoints may rest.
const rest = "rest"

// LongestRest is how long the checkpoints of a quiet job rest at most.
const LongestRest = 5 * time.Minute

// MayRest reports whether the checkpoints of a run may rest. Spaces separate the names of its rules.
func MayRest(names string) bool { return slices.Contains(strings.Fields(names), rest) }

const nothing = "nothing"

var rules = []Rule{
	{smallBuffers, "buffer debloating", "A checkpoint waits behind few rows when the job is behind. Only the size of buffers changes."},
	{hugePages, "-XX:+UseTransparentHugePages", "Memory is quicker to reach where the kernel allows it. No program sees that."},
	{fullHeap, "-Xms as -Xmx", "The collector runs less often. The heap's limit stays."},
	{collector, "-XX:+UseParallelGC", "It costs less than G1, and a heap of up to 2 GiB keeps its pauses short. No program sees that."},
	{bloomFilters, "partitioned bloom filters", "RocksDB skips files that lack a key. A filter never hides a key that exists."},

	{"object-reuse", "pipeline.object-reuse", "Operators pass rows on without a copy. Each operator and connector of the plan copies what it holds."},
	{"no-object-reuse:code", nothing, "The job has a function, catalog or class of its own, which may hold or change a row."},
	{"no-object-reuse:connector", nothing, "A connector or format of the job is not known to copy the rows that it holds."},
	{"no-object-reuse:operator", nothing, "An operator of the job, such as a lookup or a pattern, is not known to copy the rows that it holds."},

	{"mini-batch", "table.exec.mini-batch", "spec.maxDelay allows fewer and later updates. The state and the final values stay."},
	{"mini-batch:in-flight", "table.exec.mini-batch", "Final values are not proven to stay, but the run began with rows in flight that fit only its batches. Restart the job."},
	{"no-mini-batch:given", nothing, "The job or its cluster sets table.exec.mini-batch or table.exec.async-state."},
	{"no-mini-batch:no-totals", nothing, "The job has no GROUP BY without a window, and other operators gain too little."},
	{"no-mini-batch:time", nothing, "An operator or a sink of the job may use watermarks, which a mini-batch delays or replaces."},
	{"no-mini-batch:state", nothing, "In batches, the job's state or results are not proven to be the same."},
	{"no-mini-batch:midway", nothing, "A stream of changes can begin midway, after retention or a seek. Batches would then subtract rows that were never added."},
	{"no-mini-batch:deletions", nothing, "Rows can leave a table or a ranking, and its sink is not exactly-once. After a failure, batches could leave such a row in it."},
	{"no-mini-batch:finished", nothing, "A source has finished, and Flink cannot add an operator to it."},
	{"no-mini-batch:in-flight", nothing, "The run began with the rows in flight of an unaligned checkpoint, which fit no other operators. Restart the job."},
	{"no-mini-batch:replay", nothing, "In batches, a replay of changing rows could leave deleted keys in a table. Restart the job after it has caught up."},
	{rest, "a later checkpoint", "While no row flows, checkpoints rest for up to 5 minutes. A row is committed as soon as without a rest."},
	{"no-rest:source", nothing, "A source of the job may need checkpoints while it reads nothing, as change capture does."},
	{"no-rest:sink", nothing, "A sink or a function of the job may need checkpoints while it gets no row."},
	{"no-rest:given", nothing, "The job or its cluster sets execution.checkpointing.interval-during-backlog."},
	{"no-rest:build", nothing, "This build of Flink lacks something that a rest needs."},
}

// Explain finds a rule by its name. That of a later release has no words.
func Explain(name string) Rule {
	if i := slices.IndexFunc(rules, func(r Rule) bool { return r.Name == name }); i >= 0 {
		return rules[i]
	}
	return Rule{Name: name, Why: "This release does not know the rule."}
}

// Title is the name of the rule that has answered.
func (r Rule) Title() string {
	title, _, _ := strings.Cut(strings.TrimPrefix(r.Name, "no-"), ":")
	return title
}

// Known keeps the names that this release has, in a fixed order: a job's code can forge the answer of its JobManager. Spaces
// separate the names.
func Known(names string) string {
	given := strings.Fields(names)
	var known []string
	for _, r := range rules {
		if slices.Contains(given, r.Name) {
			known = append(known, r.Name)
		}
	}
	return strings.Join(known, " ")
}
