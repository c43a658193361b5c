package jobs

import (
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// ErrNotFound: no job has this name.
var ErrNotFound = errors.New("no such job")

// ErrNoTenant: no tenant has this name.
var ErrNoTenant = errors.New("no such tenant")

// ErrNoCluster: no cluster has this name.
var ErrNoCluster = errors.New("no such cluster")

// ErrNotDeleting: an agent reported a job gone that nobody deleted, or not in this term. Nothing was dropped.
var ErrNotDeleting = errors.New("the job is not being deleted in that cluster")

// Refusals of what is asked for.
type (
	Invalid  = flink.Invalid
	Conflict = flink.Conflict
)

func generationConflict(want, have int32) *Conflict {
	c := &Conflict{Field: "metadata.generation", Want: fmt.Sprint(want), Have: fmt.Sprint(have)}
	switch {
	case have == 0:
		c.Have, c.Remedy = "0 (the job does not exist)", "leave generation out or set it to 0 to create the job"
	case want == 0:
		c.Want, c.Remedy = "0 (a new job)", "the job exists: choose another name, or leave generation out to change the job"
	default:
		c.Remedy = "the job was changed in the meantime: get it again and repeat your change"
	}
	return c
}

func finishedConflict(name string, state flink.JobState) *Conflict {
	return &Conflict{
		Field: "status.state", Want: "a state to continue from", Have: string(state),
		Remedy: fmt.Sprintf("the job's state ended with it. To run it again from the start: `waterwheel restart %s --empty`; from a snapshot: `waterwheel restart %s --from PATH`", name, name),
	}
}

func deletingConflict() *Conflict {
	return &Conflict{
		Field: "status.state", Want: "there to be changed", Have: string(flink.Deleting),
		Remedy: "the job is being deleted; wait until it is gone, or use another name",
	}
}

func movingConflict(j store.Job) *Conflict {
	remedy := "the job is moving to another cluster; wait until it is there, or run `waterwheel move %s --cancel`"
	if j.AwaitsTarget() || j.Move.Phase == move.Returning { // to cancel would not make it run
		remedy = "the job is moving between two clusters; `waterwheel why %s` says what it waits for and what you can do"
	}
	return &Conflict{Field: "status.move", Want: "over", Have: string(j.Move.Phase), Remedy: fmt.Sprintf(remedy, j.Name)}
}

func nothingToCancel(j move.Job) *Conflict {
	if j.FailsOver() {
		return &Conflict{
			Field: "status.move", Want: string(move.Preparing), Have: string(j.Move.Phase),
			Remedy: "the other cluster has the job already: you can change, move or delete it there",
		}
	}
	return &Conflict{Field: "status.move", Want: "under way", Have: "over", Remedy: "there is nothing to cancel"}
}
