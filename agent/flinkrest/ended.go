package flinkrest

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/waterwheel-io/waterwheel/flink"
)

// ended asks a JobManager that lists its job no more how that ended: Flink wrote it into storage which the
// agent cannot read. The job is nil if it did not end, or that cannot be told.
func (c *Client) ended(ctx context.Context, endpoint string, q flink.RESTQuery) (*flink.JobObserved, *flink.Main) {
	var answer json.RawMessage
	if err := c.Tool(ctx, endpoint, "Ended", []string{q.JobID, q.Archive}, &answer); err != nil {
		c.log.Warn("JobManager does not tell how its job ended", "job", q.JobID, "err", err)
		return nil, nil
	}
	job, program, err := archived(bytes.NewReader(answer), q.JobID)
	if err != nil {
		c.log.Warn("JobManager's archive of its job cannot be read", "job", q.JobID, "err", err)
	}
	if job != nil && q.Canceler && job.State != flink.JobFinished {
		if err := c.fenceOfArchived(ctx, endpoint, job); err != nil {
			c.log.Warn("JobManager does not tell whether the fence ended its job", "job", q.JobID, "err", err)
			return nil, nil
		}
	}
	return job, program
}
