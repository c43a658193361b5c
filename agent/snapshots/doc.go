// Package snapshots looks after the snapshots of jobs that run: it reads what
// lies in their state storage, takes the savepoints that are due, and deletes
// what flink/retain says. It checks the files of snapshots, and has the state
// written in full if one of the newest checkpoint is damaged.
//
// All of it is done by the run's own JobManager, with its credentials. Nothing is
// remembered beyond the process: the state storage itself tells what was done.
package snapshots
