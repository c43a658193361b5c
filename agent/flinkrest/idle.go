package flinkrest

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// idleState asks which restored state a job's program seems not to read, as its newest checkpoint shows. The answer is only a
// note, so a failure is none of the observation: the planner asks again after later checkpoints.
func (c *Client) idleState(ctx context.Context, endpoint string, job *flink.JobObserved) {
	var a struct {
		Operators []struct {
			Name      string `json:"name"`
			States    string `json:"states"`
			Added     string `json:"added"`
			Abandoned bool   `json:"abandoned"`
		} `json:"operators"`
		Final bool `json:"final"`
	}
	err := c.Tool(ctx, endpoint, "IdleState", []string{job.Latest.Path}, &a)
	if err != nil {
		c.log.DebugContext(ctx, "it is not known whether the program reads all of its state", "err", err)
		job.IdleState = &flink.IdleState{Final: errors.Is(err, ErrNoTools)}
		return
	}
	job.IdleState = &flink.IdleState{Final: a.Final}
	for _, o := range a.Operators[:min(len(a.Operators), maxLost)] {
		job.IdleState.Operators = append(job.IdleState.Operators, flink.IdleOperator{
			Name: failure.OneLine(o.Name), States: failure.OneLine(o.States), Added: failure.OneLine(o.Added), Abandoned: o.Abandoned,
		})
	}
}
