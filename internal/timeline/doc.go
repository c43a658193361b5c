// Package timeline tells what happened to a job, one entry for each thing. A status has only its last transitions, so the hub
// groups them into the episodes of a Log as they arrive. Entries joins those with the job's versions, moves and decisions.
//
// It is pure, and reads no sentence.
package timeline
