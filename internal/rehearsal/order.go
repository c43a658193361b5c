package rehearsal

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Annotation marks the order of a rehearsal, which belongs to no job. Users cannot set it: its prefix is reserved.
const Annotation = "waterwheel.dev/rehearsal"

// IsMarked reports whether annotations are those of a rehearsal's order or run.
func IsMarked(annotations map[string]string) bool { return annotations[Annotation] != "" }

// Both connectors are part of Flink, and reach no other system.
const tables = `CREATE TABLE digits (digit INT) WITH (
  'connector' = 'datagen', 'rows-per-second' = '10', 'fields.digit.min' = '0', 'fields.digit.max' = '9');
CREATE TABLE counts (digit INT, total BIGINT) WITH ('connector' = 'blackhole');
`

// statements keep ten counters.
const statements = tables + `INSERT INTO counts SELECT digit, COUNT(*) FROM digits GROUP BY digit;
`

// statementsWithFiles also have the TaskManager write several files at once, as a real job's checkpoint does.
const statementsWithFiles = tables + `CREATE TEMPORARY FUNCTION open_files AS 'dev.waterwheel.sql.rehearsal.OpenFiles';
INSERT INTO counts SELECT open_files(digit), COUNT(*) FROM digits GROUP BY digit;
`

// neededRoom says what the job's processes request.
func neededRoom() string {
	spec := flink.Default(flink.Spec{SQL: statements})
	return fmt.Sprintf("%s CPU and %s for a JobManager, and %s CPU and %s for a TaskManager",
		spec.JobManager.CPU, spec.JobManager.Memory, spec.TaskManager.CPU, spec.TaskManager.Memory)
}

// Order is what the cluster is told in the present phase. From Cleaning on it is a tombstone.
func (r Rehearsal) Order(cluster string) flink.Order {
	spec := flink.Default(flink.Spec{
		Cluster: cluster, FlinkVersion: r.FlinkVersion, SQL: statements, Checkpointing: flink.Checkpointing{Interval: "2s"},
		// A small state would travel to the JobManager, and no TaskManager would use the storage.
		FlinkConfiguration: map[string]string{"execution.checkpointing.data-inline-threshold": "0"},
	})
	if r.OpensFiles {
		spec.SQL = statementsWithFiles
	}
	if r.Phase == Saving {
		spec.State = flink.StateSuspended
	}
	job := flink.Job{
		UID: r.UID, Tenant: r.Tenant, Name: "rehearsal-" + r.UID[:min(len(r.UID), 12)], Generation: phases[r.Phase].generation, Spec: spec,
		Annotations: map[string]string{Annotation: "true"},
	}
	if r.Phase == Cleaning || r.Phase == Ended {
		job.Deleting, job.Policy = true, flink.DeleteCancel
	}
	return flink.OrderFor(job, flink.Assignment{Term: 1})
}
