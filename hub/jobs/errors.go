package jobs

import (
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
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
