// Package example builds the ledger job, which the manifests in docs/examples and the tests on real Flink run.
//
// The job deals the numbers 0, 1, 2, … to keys in turn, counts per key in Flink state and writes each as a line through
// an exactly-once sink.
package example
