package command

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// CleansUp is why a cluster that still has an order for a job cannot get the job.
const CleansUp = "the cluster is still cleaning up after an earlier run of the job: try again in a few seconds, or when it is connected"

// errFinished keeps a new value from running a job a second time.
var errFinished = &flink.Conflict{Field: "status.state", Want: "Running", Have: string(flink.Finished), Remedy: "the job gets the new value after its next restart"}

// refusal is why the job's stage does not admit a command.
func (w World) refusal(v Verb) error {
	switch j := w.Job; {
	case w.Stage == Unclear, w.Stage == AwaitsRestore:
		return cmp.Or(w.Restore, errors.New("the job "+string(w.Stage)))
	case v == CancelMove:
		return nothingToCancel(j)
	case w.Stage == Deleting:
		return deletingConflict()
	case w.Stage == Stranded: // neither to wait nor to cancel would make it run
		return &flink.Conflict{Field: "status.move", Want: "over", Have: string(j.Move.Phase), Remedy: leaveRemovedCluster(j.Name)}
	case w.Stage != HolderRemoved:
		return movingConflict(j)
	}
	remedy := "the cluster is banned: move the job to another"
	if w.Holder.State == store.ClusterRemoved {
		remedy = leaveRemovedCluster(w.Job.Name)
	}
	return &flink.Invalid{Faults: []flink.Fault{{Field: "spec.cluster", Value: w.Holder.Name, Remedy: remedy}}}
}

func leaveRemovedCluster(name string) string {
	return fmt.Sprintf("the job's cluster was removed: run `waterwheel move %s --to CLUSTER`, and the job continues there from its newest snapshot", name)
}

func finishedConflict(name string, state flink.JobState) *flink.Conflict {
	return &flink.Conflict{
		Field: "status.state", Want: "a state to continue from", Have: string(state),
		Remedy: fmt.Sprintf("the job's state ended with it. To run it again from the start: `waterwheel restart %s --empty`; from a snapshot: `waterwheel restart %s --from PATH`", name, name),
	}
}

func deletingConflict() *flink.Conflict {
	return &flink.Conflict{
		Field: "status.state", Want: "there to be changed", Have: string(flink.Deleting),
		Remedy: "the job is being deleted; wait until it is gone, or use another name",
	}
}

func movingConflict(j store.Job) *flink.Conflict {
	remedy := "the job is moving to another cluster; wait until it is there, or run `waterwheel move %s --cancel`"
	if j.AwaitsTarget() || j.Move.Phase == move.Returning { // to cancel would not make it run
		remedy = "the job is moving between two clusters; `waterwheel why %s` says what it waits for and what you can do"
	}
	return &flink.Conflict{Field: "status.move", Want: "over", Have: string(j.Move.Phase), Remedy: fmt.Sprintf(remedy, j.Name)}
}

func nothingToCancel(j store.Job) *flink.Conflict {
	if (move.Job{Move: j.Move}).FailsOver() {
		return &flink.Conflict{
			Field: "status.move", Want: string(move.Preparing), Have: string(j.Move.Phase),
			Remedy: "the other cluster has the job already: you can change, move or delete it there",
		}
	}
	return &flink.Conflict{Field: "status.move", Want: "under way", Have: "over", Remedy: "there is nothing to cancel"}
}

func noWayBackConflict(j store.Job, removed store.Cluster) *flink.Conflict {
	return &flink.Conflict{
		Field: "cluster " + removed.Name, Want: "there to go back to", Have: "removed",
		Remedy: fmt.Sprintf("to keep the job from starting, run `waterwheel suspend %s`; to choose another cluster, run `waterwheel move %[1]s --to CLUSTER`", j.Name),
	}
}

func heldConflict(j store.Job, held flink.Condition) *flink.Conflict {
	return &flink.Conflict{Field: "job " + j.Name, Want: "free to leave", Have: "held", Remedy: held.Message + ". Ask the owner of the cluster to remove the hold"}
}

func mayRunConflict(j store.Job, target store.Cluster) *flink.Conflict {
	return &flink.Conflict{
		Field: "job " + j.Name, Want: "known to be stopped", Have: "possibly running in " + target.Name,
		Remedy: fmt.Sprintf("try again when that cluster has reported; `waterwheel why %s` says what to do if it is down", j.Name),
	}
}
