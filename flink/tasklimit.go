package flink

import (
	"fmt"
	"slices"
	"strings"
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
			"Add partitions and wait until the job reads them, or add SET 'table.exec.source.idle-timeout' = '1 min' to the SQL", l.Tasks, l.Table)}}
}

// definition is what the statements that create or alter the table mean.
func (l TaskLimit) definition(s Spec) []string {
	var meanings []string
	for _, step := range readScript(s.SQL).Defining(l.Table) {
		meanings = append(meanings, step.Meaning())
	}
	return meanings
}

func hasIdleTimeout(s Spec) bool {
	_, isSet := s.FlinkConfiguration["table.exec.source.idle-timeout"]
	return isSet || strings.Contains(s.SQL, "idle-timeout") || strings.Contains(s.SQL, "scan.parallelism")
}
