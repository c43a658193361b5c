// Package trouble is a job for tests on real Flink that has real load and real
// faults, both chosen by arguments. The graph is feed → work → count → seconds.
//
// Every argument has a value. Durations are written 500us, 20ms, 20s or 5m.
//
//	--out DIR           required; the TaskManagers write below it, see Read
//
// Load. The feed is like a topic: each record becomes due by a plan, also while
// the job does not run, and waits until the job reads it.
//
//	--rate N            records per second at the beginning, 1000
//	--step T:N,T:N      from time T on the rate is N; T counts from the first start
//	--plan FILE         the same steps in a file that the JobManager can read
//	--partitions N      of the feed, 8; more subtasks of the feed have nothing to do
//	--lag hidden        no metric pendingRecords; default: told
//	--cost T            of each record in the operator "work"
//	--keyed-cost T      of each record in the operator "count", after keyBy
//	--work sleep        the cost is only waiting, so it is exact on a machine with other work;
//	                    default: busy, time of the processor
//	--keys N            100
//	--skew P            part of all records, 0 to 1, that has the same key
//
// Faults. They happen in the first subtask of "work", --after 20s from each of
// its starts, so they come back after a restart.
//
//	--fault none
//	--fault heap --mib N              holds N MiB of heap
//	--fault direct --mib N            holds N MiB of direct buffers
//	--fault metaspace --mib N         loads N MiB of classes
//	--fault missing-class             needs a class of Jars.Library
//	--fault bad-record                the record that is due then is not a number; it stays in the feed
//	--fault missing-input --input F   reads file F, default DIR/input
//	--fault slow-checkpoint --takes T --part async   each snapshot takes T more; default: the sync part
//	--fault rpc --takes T             the JobManager answers no call for T
//	--fault own-exception             an exception that only this program has
//	--fault lost-taskmanager          kill -9 of the TaskManager
//	--times N                         after N times there are no more, by DIR/faults
//
// A larger memory or a longer timeout cures the faults that have an amount. All
// other arguments can change between two runs, too: the state still fits.
//
// testdata/recorded has what Flink says of each fault, in the form of
// flink/failure/testdata. The log of a TaskManager that ended is in X-tmlog, a
// job with two TaskManagers in X-of-two, another exception of the same job in X-2.
//
// The package starts nothing. It may import the standard library and
// internal/example/compile.
package trouble
