package flinkrest

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// keyFiles is the option by which the launcher learns of flink.Program.Files.
const keyFiles = "waterwheel.files"

// LastCheckpoint asks a job for a checkpoint to fetch. One that takes longer than a few seconds comes with a later call.
func (c *Client) LastCheckpoint(ctx context.Context, endpoint, jobID, ask string) (flink.LastCheckpoint, error) {
	var a struct {
		Obstacle flink.SwitchObstacle `json:"obstacle"`
		Path     string               `json:"path"`
		Failed   bool                 `json:"failed"`
		Commits  []string             `json:"commits"`
		Pooled   bool                 `json:"pooled"`
	}
	switch err := c.tool(ctx, listLimit, endpoint, "LastCheckpoint", []string{jobID, ask}, &a); {
	case errors.Is(err, ErrNoTools):
		return flink.LastCheckpoint{Obstacle: flink.SwitchOlderRun}, nil
	case err != nil:
		return flink.LastCheckpoint{}, err
	case a.Failed:
		return flink.LastCheckpoint{Obstacle: flink.SwitchCheckpointFailed}, nil
	}
	return flink.LastCheckpoint{Obstacle: a.Obstacle.Known(), Path: a.Path, Commits: a.Commits, PooledIDs: a.Pooled}, nil
}

// FetchAhead has the TaskManagers of a run fetch a checkpoint, or the newest of a directory, for the job that was checked last. It
// returns at once, with a digest for each sink of that job that commits. jobID names the job that is rescaled in place.
func (c *Client) FetchAhead(ctx context.Context, endpoint, checkpoint, jobID string) (flink.Fetched, []string, error) {
	var a struct {
		Obstacle   flink.SwitchObstacle `json:"obstacle"`
		Bytes      int64                `json:"bytes"`
		Missing    int64                `json:"missing"`
		DiskFull   bool                 `json:"diskFull"`
		Shortage   flink.DiskShortage   `json:"shortage"`
		Failing    bool                 `json:"failing"`
		Unreadable string               `json:"unreadable"`
		Commits    []string             `json:"commits"`
	}
	args := []string{checkpoint}
	if jobID != "" {
		args = append(args, jobID)
	}
	err := c.tool(ctx, listLimit, endpoint, "FetchAhead", args, &a)
	if errors.Is(err, ErrNoTools) {
		return flink.Fetched{Obstacle: flink.SwitchOlderRun}, nil, nil
	}
	got := flink.Fetched{
		Obstacle: a.Obstacle.Known(), Bytes: a.Bytes, Missing: a.Missing, DiskFull: a.DiskFull, Shortage: a.Shortage, Failing: a.Failing,
	}
	if a.Unreadable != "" {
		got.Verified.Damage = flink.Damage{File: failure.OneLine(a.Unreadable), Kind: flink.DamageUnreadable, Files: 1}
	}
	return got, a.Commits, err
}
