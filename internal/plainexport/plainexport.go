package plainexport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Request is the argument of the launcher's tool PlainExport.
type Request struct {
	From        string            `json:"from"`
	To          string            `json:"to"`
	Statements  string            `json:"statements,omitempty"` // empty: the job has no SQL
	Term        int32             `json:"term"`                 // in which the snapshot was written
	Written     map[string]string `json:"written,omitempty"`    // the spec's options, without the values of their variables
	Parallelism int32             `json:"-"`
}

// NewRequest asks for the export of a snapshot that a spec has written.
func NewRequest(spec flink.Spec, from, to string) Request {
	_, name, _ := flink.PartOf(from)
	r := Request{From: from, To: to, Term: flink.Stored{Name: name}.Term(), Written: spec.FlinkConfiguration, Parallelism: spec.Parallelism}
	if spec.SQL != "" {
		r.Statements = flink.ProgramOf(spec).Args[0]
	}
	return r
}

// Answer is that of one call of the tool. The zero value says that there is more to copy.
type Answer struct {
	Done      bool       `json:"done"`
	Occupied  bool       `json:"occupied"`
	Obstacles []Obstacle `json:"obstacles"`
}

// Obstacle is a reason why the job cannot continue with its state on plain Flink.
type Obstacle struct {
	Kind  string  `json:"kind"`
	Lines []int32 `json:"lines"` // of the statements that it concerns; empty: all, or not known
}

// maxLines is how many lines a refusal names for one kind of obstacle.
const maxLines = 10

const (
	saveAgain   = "Let the job run, suspend it with upgradeMode: savepoint, and export again"
	leaveBehind = "To export the other state, remove these INSERTs from the job first"
	keepReaders = "To keep all state, write a hint behind that table's name in these INSERTs, apply the job, and export again. " +
		"For Kafka: /*+ OPTIONS('properties.client.id.prefix' = 'replay-1') */, with another value for each replay"
)

// wordings have the kinds of obstacles, in the order in which a refusal tells them.
var wordings = []struct{ kind, what, remedy string }{
	{"OTHER_SQL", "Other SQL than the job's wrote the snapshot", saveAgain},
	{"CHECKPOINT", "The checkpoint has rows in flight, merged files or a state changelog", saveAgain},
	{"CATALOG", "A catalog no longer has a table as the job reads it", "Let the job run once, and export again"},
	{"TABLE_FROM_QUERY", "Plain Flink cannot continue this CREATE TABLE AS", "Write CREATE TABLE and INSERT instead, which keeps the state"},
	{"ORDER", "Plain Flink runs the INSERTs last, where their names mean other tables", "Write all other statements before the first INSERT"},
	{"REPLAY", "Since a replay, some INSERTs have their own position in a table that others read too, and plain Flink would keep only one position", keepReaders},
	{"SOURCE", "Plain Flink would merge or split the reads of a table, so the saved positions in that table do not fit", leaveBehind},
	{"OPERATOR", "The state of a query cannot leave: plain Flink plans no such operator", leaveBehind},
	{"SINK", "The state of a sink cannot leave: plain Flink plans no such writer", leaveBehind},
	{"EMPTY", "Plain Flink plans an operator that would start without state", leaveBehind},
	{"CHAIN", "Plain Flink chains operators whose states do not fit into one task", "Set pipeline.operator-chaining.enabled to false in the job first"},
}

// Refusal says why nothing is exported, and what to do; empty: the export is not refused.
func (a Answer) Refusal() string {
	if a.Occupied {
		return "The directory already holds a snapshot. Export to a new one"
	}
	if len(a.Obstacles) == 0 {
		return ""
	}
	lines := map[string][]int32{}
	for _, o := range a.Obstacles {
		lines[o.Kind] = append(lines[o.Kind], o.Lines...)
	}
	var reasons, remedies []string
	for _, w := range wordings {
		if at, found := lines[w.kind]; found {
			reasons, remedies = append(reasons, w.what+where(at)), append(remedies, w.remedy)
		}
	}
	return cmp.Or(strings.Join(append(reasons, slices.Compact(remedies)...), ". "), "The JobManager gives a reason that this agent does not know")
}

func where(lines []int32) string {
	lines = slices.Compact(slices.Sorted(slices.Values(lines)))
	var numbers []string
	for _, line := range lines[:min(len(lines), maxLines)] {
		numbers = append(numbers, strconv.Itoa(int(line)))
	}
	list := strings.Join(numbers, ", ")
	switch {
	case len(lines) == 0:
		return ""
	case len(lines) == 1:
		return " (spec.sql, line " + list + ")"
	case len(lines) > maxLines:
		list += fmt.Sprintf(" and %d more", len(lines)-maxLines)
	}
	return " (spec.sql, lines " + list + ")"
}
