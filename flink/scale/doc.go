// Package scale decides how many tasks a job gets, and how much memory they have.
//
// All tasks of a job have the same parallelism, so the fullest vertex sets the need. Decide adds tasks within a minute after
// a job falls behind, and takes tasks away only after spec.autoscale.scaleDownAfter. Judge compares a change with what it promised. A change
// that brought nothing is to be undone, and is not repeated for hours. A vertex that gets its records from Kafka without a
// shuffle gains nothing from more tasks than partitions.
//
// Call them about every 10 s: Remember first, then Judge while a decision is flink.Trying, and Decide otherwise.
package scale
