// Package move decides how a job goes from one cluster to another with its
// state. The hub records each phase before it has an effect.
//
//	preparing   the target brings up a Flink cluster and checks program and state; the source works
//	releasing   the source stops the job with a savepoint
//	starting    the target starts the job from it
//	tidying     the source forgets the job
//
// What fails before the target starts the job leaves it at the source, or brings
// it back there. What fails after it brings the job back too, once the target has
// said that it has stopped what it began.
//
// A rescue has no source to ask: it is taken for lost. The target fences it, finds
// the newest snapshot, and is asked again until it can start the job. A trial ends
// where the source would be stopped, or stays there as a watch.
package move
