package heal

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Signs that package failure has no row for.
const (
	unclassified = "unclassified"  // an exception that its table does not know
	sameFailure  = "same-failure"  // any failure that neither the network nor Flink's own processes cause
	processEnded = "process-ended" // a process that ended by itself, for an unknown reason
)

// outOfMemory are the signs of a process without memory.
var outOfMemory = []string{"out-of-heap", "out-of-metaspace", "out-of-direct-memory", "out-of-memory", "container-memory"}

// ofProgram are the failures that can pass, but that a program can also cause after each restart.
var ofProgram = append([]string{
	processEnded, "initializer-failed", "no-such-program", "python-worker", "program-port-taken", "service-broken", "out-of-threads", "frame-size",
	failure.DiskFull, failure.DiskLimit,
}, outOfMemory...)

// rules is the table, in the order in which it is searched: a rule further down may be about what follows from one further up.
var rules = slices.Concat(diskRules, []rule{
	// Memory. The part that ran out grows, and the process with it, so that no other part gets less.
	{
		id: "taskmanager-heap", symptom: "a TaskManager runs out of heap memory",
		signs: []string{"out-of-heap"}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{taskManagers, heapOf, []int64{50, 100, 200}}}, beyond: toRocksDB,
	},
	{
		id: "taskmanager-metaspace", symptom: "a TaskManager runs out of metaspace, the memory for classes",
		signs: []string{"out-of-metaspace"}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{taskManagers, metaspace, []int64{100, 200, 400}}},
	},
	{
		id: "taskmanager-direct-memory", symptom: "a TaskManager runs out of direct memory",
		signs: []string{"out-of-direct-memory"}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{taskManagers, direct, []int64{100, 200, 400}}},
	},
	{
		id: "taskmanager-container", symptom: "a TaskManager uses more memory than its container may",
		signs: []string{"container-memory"}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{taskManagers, overhead, []int64{100, 200, 400}}},
	},
	{
		id: "jobmanager-heap", symptom: "the JobManager runs out of heap memory",
		signs: []string{"out-of-heap"}, process: jobManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{jobManagers, heapOf, []int64{50, 100, 200}}},
	},
	{
		id: "jobmanager-metaspace", symptom: "the JobManager runs out of metaspace, the memory for classes",
		signs: []string{"out-of-metaspace"}, process: jobManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{jobManagers, metaspace, []int64{100, 200, 400}}},
	},
	{
		id: "jobmanager-direct-memory", symptom: "the JobManager runs out of direct memory",
		signs: []string{"out-of-direct-memory"}, process: jobManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{jobManagers, direct, []int64{100, 200, 400}}},
	},
	{
		id: "jobmanager-container", symptom: "the JobManager uses more memory than its container may",
		signs: []string{"container-memory"}, process: jobManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{grow{jobManagers, overhead, []int64{100, 200, 400}}},
	},
	{
		id: "network-buffers", symptom: "a TaskManager has too little network memory for the job's parallelism",
		signs: []string{"network-memory"},
		times: 2, within: time.Hour, lasts: 5 * time.Second, proof: 30 * time.Minute,
		cures: []cure{grow{taskManagers, network, []int64{100, 300, 700}}},
	},

	// Limits of time and size.
	{
		id: "frame-size", symptom: "a message between Flink's processes is larger than they may send",
		signs: []string{"frame-size"},
		times: 2, within: time.Hour, lasts: 5 * time.Second, proof: time.Hour,
		cures: []cure{raise{"pekko.framesize", "10485760b", []int64{4, 16}, "268435456b"}},
	},
	{
		id: "rpc-timeout", symptom: "calls between Flink's processes time out",
		signs: []string{"rpc-timeout"},
		times: 3, within: time.Hour, lasts: time.Minute, proof: time.Hour,
		hiddenBy: append([]string{"taskmanager-lost", processEnded}, outOfMemory...),
		cures:    []cure{raise{"pekko.ask.timeout", "10 s", []int64{3, 6, 12}, "120 s"}},
	},
	{
		id: "checkpoint-timeout", symptom: "checkpoints take longer than they may",
		signs: []string{"checkpoint-expired"},
		times: 2, within: 6 * time.Hour, lasts: time.Minute, proof: 2 * time.Hour,
		hiddenBy: outOfMemory,
		cures: []cure{
			raise{"execution.checkpointing.timeout", "10 min", []int64{2, 4}, "240 min"},
			enable{"execution.checkpointing.unaligned.enabled"},
		},
	},

	// What no restart and no setting cures. Rules that know the cause need less time than the last one, which takes any.
	{
		id: "missing-class", symptom: "the program lacks a class or method",
		signs: []string{"bad-artifact"}, // a checkpoint between two failures brings no class
		times: 5, within: time.Hour, lasts: 3 * time.Minute,
		stop: "a class or method that the program needs is missing (%s): rebuild the jar for this Flink and Java version",
	},
	{
		id: "state-mismatch", symptom: "the program cannot read the job's state",
		signs: []string{"state-mismatch", "state-type", "max-parallelism", "parallelism-above-state", "parallelism-above-program"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute,
		stop: "the program no longer fits the job's state (%s): go back to the program and parallelism that wrote it",
	},
	{
		id: "unreadable-record", symptom: "a record cannot be read",
		signs: []string{"record-unreadable"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute, retry: rarely,
		stop: "the job fails at a record that it cannot read (%s): have the program skip such records, or remove this one",
	},
	{
		id: "error-page", symptom: "the job gets HTML or XML instead of JSON",
		signs: []string{"service-error-page"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute, retry: soon,
		stop: "the job gets HTML or XML instead of JSON (%s): check whether a service answers with an error page, or remove the record",
	},
	{
		id: "failed-initializer", symptom: "the static initializer of a class fails",
		signs: []string{"initializer-failed"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute, retry: soon,
		stop: "the static initializer of a class fails (%s): check what it connects to or reads",
	},
	{
		id: "missing-source", symptom: "a topic, bucket or file that the job uses does not exist",
		signs: []string{"service-no-topic", "service-no-bucket", "storage-no-bucket", "input-missing"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute, retry: soon,
		stop: "a topic, bucket or file that the job uses does not exist (%s): create it or correct its name",
	},
	{
		id: "missing-rights", symptom: "the job is refused access",
		signs: []string{"service-denied", "storage-denied"}, inRow: true,
		times: 3, within: time.Hour, lasts: 3 * time.Minute, retry: soon,
		stop: "the job is refused access (%s): correct its credentials or their rights",
	},
	{
		id: "same-failure", symptom: "the job fails after each restart and makes no progress",
		signs: []string{sameFailure}, inRow: true,
		times: 3, within: time.Hour, lasts: 4 * time.Minute, retry: rarely,
		stop: "the job fails after each restart and makes no progress (%s): correct the program, its memory or its input",
	},

	// What Flink's own restarts are for.
	{
		id: "unclassified", symptom: "the job fails for a reason that Waterwheel does not know",
		signs: []string{unclassified},
		times: 3, within: time.Hour, lasts: time.Minute,
		holds: "Waterwheel does not know this failure, so it changes nothing and Flink restarts the job while that makes progress. If the failures go on, correct the program or the service that it uses",
	},
	{
		id: "lost-process", symptom: "a TaskManager was lost or does not answer",
		signs: []string{"taskmanager-lost", "taskmanager-silent", "taskmanager-replaced", "taskmanager-unregistered", processEnded}, within: oneDay,
	},
	{
		id: "unreachable-kafka", symptom: "Kafka does not answer",
		signs: []string{failure.KafkaUnreachable}, inRow: true,
		times: 2, within: oneDay,
		holds: "no setting helps, and the job continues by itself when Kafka answers again: check the brokers and bootstrap.servers",
	},
	{
		id: "unreachable-service", symptom: "a service that the job uses does not answer",
		signs: []string{"service-unreachable", "service-unavailable", "service-unknown-host", "storage-unreachable", "connection-refused"}, within: oneDay,
	},
})

// toRocksDB names the order of the steps: a job that keeps failing takes no savepoint, and RocksDB reads no checkpoint of the heap.
func toRocksDB(s flink.Spec) string {
	if !s.StateIsOnHeap() {
		return ""
	}
	return ". If its state fills the heap, first give it enough memory to run. Then move the state to disk with the edit " +
		"`flinkConfiguration: {state.backend.type: rocksdb}`"
}
