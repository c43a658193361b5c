package flinkrest

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Scrub has a JobManager check the files of snapshots. It returns within seconds, with the results so far in the query's order.
func (c *Client) Scrub(ctx context.Context, endpoint string, q flink.ScrubQuery) (results []flink.Scrubbed, done bool, err error) {
	var a struct {
		Done      bool `json:"done"`
		Snapshots []struct {
			Path   string       `json:"path"`
			Damage flink.Damage `json:"damage"`
			Before string       `json:"before"`
			Shares bool         `json:"shares"`
			Raw    bool         `json:"raw"`
			Opened bool         `json:"opened"`
			Error  string       `json:"error"`
		} `json:"snapshots"`
	}
	args := slices.Concat([]string{q.UID, q.ID, strconv.Itoa(q.MostOpened)}, q.Snapshots)
	switch err := c.tool(ctx, listLimit, endpoint, "state.Scrub", args, &a); {
	case errors.Is(err, ErrNoTools):
		return nil, false, errors.New("an older agent started the job's run. Its next run is checked")
	case err != nil:
		return nil, false, err
	}
	for _, s := range a.Snapshots {
		s.Damage.File = failure.OneLine(flink.NormalizePath(s.Damage.File))
		results = append(results, flink.Scrubbed{
			Path: flink.NormalizePath(s.Path), Damage: s.Damage, Before: flink.NormalizePath(s.Before),
			Shares: s.Shares, HasRawState: s.Raw, Opened: s.Opened, Err: failure.OneLine(s.Error),
		})
	}
	return results, a.Done, nil
}

// SaveNative is Save in the format of the job's state backend, which for RocksDB is a plain copy of its files.
func (c *Client) SaveNative(ctx context.Context, endpoint, jobID, triggerID, directory string) error {
	body := map[string]any{"target-directory": directory, "cancel-job": false, "triggerId": triggerID, "formatType": "NATIVE"}
	return wrap("take a savepoint", c.savepoint(ctx, endpoint, jobID, "/savepoints", triggerID, body))
}

// CheckpointInFull has a job write all files of its state anew, and says how far that is. Later checkpoints build on those files.
// The same trigger id is the same checkpoint.
func (c *Client) CheckpointInFull(ctx context.Context, endpoint, jobID, triggerID string) (flink.Trigger, error) {
	var a struct {
		Status struct {
			ID string `json:"id"`
		} `json:"status"`
		Operation struct {
			Failure *failureAnswer `json:"failureCause"`
		} `json:"operation"`
	}
	err := c.get(ctx, endpoint, jobPath(jobID, "/checkpoints/"+url.PathEscape(triggerID)), &a)
	if status(err) == http.StatusNotFound {
		body := map[string]any{"checkpointType": "FULL", "triggerId": triggerID}
		err = c.call(ctx, c.timeout, http.MethodPost, endpoint, jobPath(jobID, "/checkpoints"), body, nil)
	}
	t := flink.Trigger{ID: triggerID, Completed: a.Status.ID == "COMPLETED"}
	if f := a.Operation.Failure; f != nil {
		t.Failure = new(cause(f.Class, f.Stack, ""))
	}
	return t, wrap("take a full checkpoint", err)
}
