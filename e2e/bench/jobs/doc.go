// Package jobs measures what the owner of a job feels of an edit, a rescale, a move and a lost JobManager: the longest gap
// at a read_committed Kafka consumer. `make bench-jobs` runs it. It fails on a lost or repeated row, never on a time.
package jobs
