// Package jobs measures what the owner of a job feels of an edit, a drain, a dead node, a rescale, a move and a lost cluster: the
// longest gap at a read_committed Kafka consumer. `make bench-jobs` runs it. It fails if a committed row is lost or repeated,
// never on a time.
//
// TestGaps prints its table after each of these parts. Releases are built from the git history.
//
//	current         six drains in a row, the last four by a handover ("both evicted again"); edit, rescale up and back,
//	                JobManager killed, each pod evicted alone, node frozen
//	standby         JobManager killed and node frozen, with spec.standby
//	behind          a job with the default interval that gets ten times the rows that it can handle: steady, edit, drain, rescale
//	stateless       edit, drain, rescale up and back; -events also offers the kill and the frozen node
//	state-NMiB      the same with state, one part for each size of -state
//	state-eebb9ee4  the same with the largest size, in that release
//	released        the edit in release eebb9ee4, or in that of -released; -events asks for its other events
//	moves           a cold edit and a move, once each; only this part starts a second cluster
//
// TestRequests counts the requests of an idle job to S3 for each checkpoint. TestBill prints the month of three jobs with the
// defaults. TestStarts lets many jobs of a host crash together. Both compare with release 1.0.
//
// An event lasts until its old pods are gone and the job has caught up, or in behind has committed. A node stays frozen until its pods are replaced, and its
// return is a part of the event. Without a standby, both pods are on the drained or frozen node. With one, the node of the
// leading JobManager is frozen.
//
// # Columns
//
// "Longest gap" includes up to one checkpoint interval of 1 s. "In writing" and "rows repeated" are at a read_uncommitted
// consumer, which gets what a sink without transactions would deliver. The table marks a missed goal.
//
// The standstill is the longest gap. It begins earlier if the gap in writing does, since a stop commits its last rows after its
// savepoint. A second table divides it into phases, by the job's status and Flink's REST API. Each phase ends when:
//
//	stop              the agent submits the new run; after a kill, the JobManager has the job again; in a rescale in place,
//	                  the first task is deployed
//	submit            the first task is deployed
//	restore           the last task runs
//	first checkpoint  the consumer gets a row
//
// # With state
//
// The job gets RocksDB, and a second statement from Kafka to Kafka, exactly once. Each key holds a count of its records,
// and 2 KiB that RocksDB cannot compress. The changes of -updates go to 1 % of the keys.
//
// Each event is compared with the same one in stateless. From 1 GiB on, the goals are 1.5 times for an edit and a drain, and 2
// times for twice the tasks. Each may move 10 % of the state. "State moved" is all bytes read and written within the standstill.
// A proxy in front of S3 counts them, and does not see a copy inside the server. With -host, nothing is limited or counted.
//
// A part ends with `snapshot prune --keep 1` and a kill of all the job's processes. It then fails if the value or the count of
// a key is wrong. Scenarios get the same state and check from Broker.AddBallast in e2e/framework/kafka.
package jobs
