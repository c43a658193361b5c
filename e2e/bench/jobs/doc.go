// Package jobs measures what the owner of a job feels of an edit, a rescale, a move, a lost JobManager and a lost cluster: the
// longest gap at a read_committed Kafka consumer. `make bench-jobs` runs it. It fails on a lost or repeated row, never on a time.
package jobs
