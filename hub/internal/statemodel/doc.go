// Package statemodel tries every short sequence of commands and faults on one job with a fence, in two clusters. It checks that the
// job never loses state unasked, and that it comes to run again.
//
// The decisions are the real ones of the packages history, move, fallback and command. The model plays the hub's store, the agents,
// Flink and the state storage. The job has three versions: a good one, a stateless one, and one that fails before it has saved.
//
// After a command, hub and agents take turns until nothing is left to do. The next command can also come after any of these turns,
// and that counts as a fault. The model has no restored hub, no lost records, no consents and no deletions: e2e/sim draws those.
package statemodel
