// Package fencemodel explores every order of steps between the old and the new term of a failover, in a small model.
//
// Each read, write or list of the storage is one step. The old side never has to take its next step, so each state is
// also one in which it is killed or frozen. Snapshots are numbered across runs, which orders them by run and number.
//
// The model assumes what exactly-once needs without a failover too:
//   - One JobManager of a job writes at a time, and the record of the job's end is its last write.
//   - The tasks of an attempt do not start after the next attempt of the same term began.
//   - An agent starts no run from a void snapshot, or from one before a snapshot whose sinks were told to commit.
package fencemodel
