package flink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// TaskLimit is the most tasks with which the event time of a job goes on. With more, a task of a Kafka source has no partition,
// and never sends a watermark. Zero: no limit is known.
type TaskLimit struct {
	Tasks int32  // as many as the source has partitions
	Table string `json:",omitempty"` // of SQL, which is known to have no idle timeout; empty: the source is one of a program
}

// Refuses says why the spec of a job that has this limit must not become another. It is silent where the edit may lift the limit.
func (l TaskLimit) Refuses(before, after Spec) []Fault {
	if l.Tasks == 0 || l.Table == "" || hasIdleTimeout(after) || !slices.Equal(l.definition(before), l.definition(after)) {
		return nil
	}
	field, tasks := "spec.parallelism", after.Parallelism
	if after.Autoscale.Does() != TuningOff && after.Autoscale.MinParallelism > tasks {
		field, tasks = "spec.autoscale.parallelism.min", after.Autoscale.MinParallelism
	}
	if tasks <= max(l.Tasks, before.Parallelism, before.Autoscale.MinParallelism) {
		return nil
	}
	return []Fault{{Field: field, Value: fmt.Sprint(tasks), Remedy: fmt.Sprintf(
		"must be at most %d, the number of Kafka partitions of table %s: a task without a partition stops event time, and no window closes. "+
			"Add partitions and wait until the job reads them, or begin the SQL with SET 'table.exec.source.idle-timeout' = '1 min'", l.Tasks, l.Table)}}
}

// definition is what the statements that create or alter the table mean.
func (l TaskLimit) definition(s Spec) []string {
	var meanings []string
	for _, step := range readScript(s.SQL).Defining(l.Table) {
		meanings = append(meanings, step.Meaning())
	}
	return meanings
}

// hasIdleTimeout reads only statements that have an effect: a SET after the last INSERT has none.
func hasIdleTimeout(s Spec) bool {
	const option = "table.exec.source.idle-timeout"
	_, isSet := s.FlinkConfiguration[option]
	return isSet || slices.ContainsFunc(readScript(s.SQL).Steps, func(step sql.Step) bool {
		meaning := step.Meaning()
		return step.Key == option || strings.Contains(meaning, "scan.watermark.idle-timeout") || strings.Contains(meaning, "scan.parallelism")
	})
}
