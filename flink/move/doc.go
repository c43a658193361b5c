// Package move decides how a job goes from one cluster to another with its
// state. Decide takes what the hub knows and an event, and returns all that the
// hub has to save. The hub saves that in one write, before it has an effect.
//
// A move has these phases:
//
//	preparing   the target brings up a Flink cluster and checks program and state; the source works
//	releasing   the source stops the job, with a savepoint or at a checkpoint
//	starting    the target starts the job from it
//	tidying     the source forgets the job
//
// What fails before the target starts the job leaves it at the source, or brings
// it back there. What fails after it brings the job back too, once the target has
// said that it has stopped what it began.
//
// A failover has no source to ask. The target fences it, lists the snapshots, and
// is asked again until it can start the job. A check ends where the source would
// be stopped. A witness stays there, and reads the heartbeat of the source.
//
// Each of the four has a type and a file of its own. Move is how all are stored.
package move
