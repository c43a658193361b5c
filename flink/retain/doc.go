// Package retain decides what becomes of the snapshots of a job that runs:
// which savepoint is due, and which parts of its state storage can be deleted.
//
// Next is pure. It deletes nothing that anything on record names, nothing of a
// run that is remembered, and nothing before the current run has a snapshot of
// its own. The launcher keeps each file of a deleted run that a remaining
// checkpoint names.
package retain
