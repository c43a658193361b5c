// Package agent measures what the agent asks of a real API server without nodes. Its benchmarks have the build tag
// apiserver. `make bench-agent BENCH=Idle` runs one; with go test, -jobs and -duration set other sizes.
//
// Idle measures requests, memory and processor time with 100 jobs in sync, for 10 minutes. It fails if the agent sends more
// than 6 requests per job and hour, without watches and renewals of its Lease.
//
// Converge measures the time until 1,000 new jobs are in sync, beside a loop that only creates the same objects. It fails if a
// job does not get in sync, or the numbers of objects differ. Its ratio is the agent's speed divided by the loop's. The agent
// saves each step first, and sends 12 requests for 9 objects, so expect 0.75. On a busy machine, read cpu_ratio.
//
// Start measures the peak memory of the whole agent, which starts beside 300 runs of SQL jobs. It repeats that with the jars
// where earlier agents put them. It fails above 384 MiB, or if the agent changes a run. That agent gets no streamed lists, no
// memory limit for its garbage collector, and no answer from Flink.
//
// Carry and SlowWrites are parts of the gate. They run the whole agent with a real hub; JobManagers, kubelet and controllers are
// played. Carry creates and deletes 300 jobs three times, and kills the agent once. It fails if the agent exceeds its chart's
// resources, or keeps memory, goroutines or files. SlowWrites starts the jobs while one write in twenty takes 40 s. It fails if
// the agent then reads all its records again.
//
// JobManager counts the requests of one real Flink, with the options for high availability that the agent gives it.
//
// The agent's real parts run as a ServiceAccount with the rights that its chart grants. A stand-in answers for Flink.
// Requests are counted from the API server's audit log. Without a hub, orders go into the agent's records by the
// call that its session makes for a frame.
package agent
