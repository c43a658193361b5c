package flinkrest

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink"
)

// ReadNewest has a JobManager look into the state storage for what a dead run left: the savepoint below stopDir, if there is
// one, else the newest checkpoint below its job's directory. The zero Snapshot: none.
func (c *Client) ReadNewest(ctx context.Context, endpoint, checkpoints, stopDir string) (flink.Snapshot, error) {
	var a struct {
		Path      string `json:"path"`
		Savepoint bool   `json:"savepoint"`
	}
	err := c.tool(ctx, listLimit, endpoint, "Newest", []string{checkpoints, stopDir}, &a)
	if answer, ok := errors.AsType[*answerError](err); ok && len(answer.Chain) > 0 { // The job's owner reads it, so it is only the storage's error.
		err = errors.New(new(telling(answer.Chain)).String())
	}
	if err != nil || a.Path == "" {
		return flink.Snapshot{}, err
	}
	s := flink.Snapshot{Path: flink.NormalizePath(a.Path), Kind: flink.KindSavepoint}
	if !a.Savepoint {
		s.Kind = flink.KindCheckpoint
		s.ID, _ = flink.CheckpointID(a.Path)
	}
	return s, nil
}
