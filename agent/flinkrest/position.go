package flinkrest

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
)

// position asks where a job's sources stand in its newest checkpoint. Without an answer that is not known, which is no failure
// of the observation.
func (c *Client) position(ctx context.Context, endpoint string, q flink.PositionQuery, job *flink.JobObserved) {
	at := job.Latest.CompletedAt
	isNew := job.Latest.Path != "" && !at.Equal(q.Known)
	wasEnded := job.State == flink.JobFinished || job.State == flink.JobCanceled
	if !q.Wanted || !isNew || wasEnded {
		return
	}
	job.Position = flink.Position{At: at}
	var a struct {
		Digest   string `json:"digest"`
		Complete bool   `json:"complete"`
	}
	sources, err := c.sources(ctx, endpoint, job.ID)
	if err == nil {
		err = c.Tool(ctx, endpoint, "Position", append([]string{job.Latest.Path}, sources...), &a)
	}
	switch {
	case err != nil:
		c.log.DebugContext(ctx, "the position of the job's sources is not known", "err", err)
	case q.Generated && !a.Complete: // each checkpoint has rows that no restart repeats
		job.Position.Digest = at.UTC().Format("20060102150405.000")
	default:
		job.Position.Digest, job.Position.Complete = a.Digest, a.Complete && len(sources) > 0
	}
}

// sources are the ids of a job's vertices without input. Such an id is also that of the vertex's first operator.
func (c *Client) sources(ctx context.Context, endpoint, jobID string) ([]string, error) {
	var a struct {
		Plan struct {
			Nodes []struct {
				ID     string     `json:"id"`
				Inputs []struct{} `json:"inputs"`
			} `json:"nodes"`
		} `json:"plan"`
	}
	err := c.get(ctx, endpoint, jobPath(jobID, "/plan"), &a)
	var ids []string
	for _, node := range a.Plan.Nodes {
		if len(node.Inputs) == 0 {
			ids = append(ids, node.ID)
		}
	}
	return ids, err
}
