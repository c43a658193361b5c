// Package jobs measures what the owner of a job feels of an edit, a drain, a dead node, a rescale, a move and a lost cluster: the
// longest gap at a read_committed Kafka consumer. `make bench-jobs` runs it. It fails if a committed row is lost or repeated,
// never on a time.
package jobs
