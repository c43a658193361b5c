// Package failures groups the failures of a job by cause, and counts them. An agent counts what it observes in a
// flink.FailureLog, and the hub keeps the logs of all agents that had the job in an Archive. It is pure.
package failures
