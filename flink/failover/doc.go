// Package failover decides whether the hub starts a job elsewhere by itself, from what the job's state storage shows of it.
//
// A wrong decision costs an outage, but no output: the fence makes each failover safe, also that of a job which still runs.
// flink/move has the phases of the failover itself.
package failover
