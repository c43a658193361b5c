package flinkrest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

// tryRunner is the program of a try, in the jar of the SQL runner.
const tryRunner = "dev.waterwheel.sql.Try"

// StartTry submits the job of a try under an id. If the statements fail, the error is a *flink.Refusal.
func (c *Client) StartTry(ctx context.Context, endpoint, id string, r trial.Request) error {
	request, err := json.Marshal(map[string]any{"id": id, "rows": r.Rows, "bytes": trial.MaxHeldBytes, "sources": r.Sources})
	if err != nil {
		return err
	}
	body := bodyOf("Try", flink.Program{EntryClass: tryRunner, Args: []string{r.Script().Argument(), string(request)}, Parallelism: 1})
	body.JobID = id
	err = c.call(ctx, c.program, http.MethodPost, endpoint, body.path("run"), body, nil)
	if e, ok := errors.AsType[*answerError](err); ok && e.Thrown() != nil {
		return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: advised(*e.Thrown(), failure.AtStart)}}
	}
	return cutOff("start the try", err)
}

// advised is a failure with what helps against it, if that is known.
func advised(c flink.Cause, where failure.Where) string {
	text := failure.Context(c) + cmp.Or(c.Message, c.Class)
	if columns := failure.AdviseOffset(text); columns != "" {
		return text + " (" + columns + ")"
	}
	v := failure.ClassifyCause(&c, where)
	if addsNothing := v.Sentence == "" || v.ID == "main-failed" || v.ID == "sql"; !addsNothing {
		return text + " (" + v.For(flink.Spec{SQL: "some"}).Sentence + ")"
	}
	return text
}

// TriedTables are the rows of a try so far. Its job fails by itself if nobody asks for them.
func (c *Client) TriedTables(ctx context.Context, endpoint, id string) ([]trial.Table, error) {
	var answer struct{ Tables []string }
	if err := c.Tool(ctx, endpoint, "TriedRows", []string{id}, &answer); err != nil {
		return nil, err
	}
	tables := make([]trial.Table, len(answer.Tables))
	for i, text := range answer.Tables {
		if json.Unmarshal([]byte(text), &tables[i]) != nil {
			return nil, fmt.Errorf("read the rows of the try: %w", errNotJSON)
		}
	}
	return tables, nil
}

type triedJobAnswer struct {
	State    string
	Vertices []struct {
		ID, Name, Status string
		Metrics          struct {
			Read      int64 `json:"read-records"`
			Written   int64 `json:"write-records"`
			IsCounted bool  `json:"write-records-complete"`
		}
	}
	Plan struct {
		Nodes []triedNode
	}
}

type triedNode struct {
	ID, Description string
	Inputs          []struct{ ID string }
}

// TriedJob asks for the job of a try. Only operators that hold their rows back get their watermark.
func (c *Client) TriedJob(ctx context.Context, endpoint, id string) (trial.Job, error) {
	var answer triedJobAnswer
	if err := c.get(ctx, endpoint, jobPath(id, ""), &answer); err != nil {
		return trial.Job{}, err
	}
	job := trial.Job{Finished: answer.State == "FINISHED"}
	statuses := map[string]bool{}
	for _, v := range answer.Vertices[:min(len(answer.Vertices), maxVertices)] {
		statuses[v.Status] = true
		o := trial.Operator{ID: v.ID, Name: v.Name, Read: v.Metrics.Read, Written: v.Metrics.Written, Uncounted: !v.Metrics.IsCounted}
		if i := slices.IndexFunc(answer.Plan.Nodes, func(n triedNode) bool { return n.ID == v.ID }); i >= 0 {
			o.Description = html.UnescapeString(answer.Plan.Nodes[i].Description)
			for _, input := range answer.Plan.Nodes[i].Inputs {
				o.Inputs = append(o.Inputs, input.ID)
			}
		}
		var marks []struct{ Value signed }
		if holdsRows := o.Read > 0 && o.Written == 0; holdsRows && c.get(ctx, endpoint, jobPath(id, "/vertices/"+v.ID+"/watermarks"), &marks) == nil && len(marks) > 0 {
			o.Watermark = marks[0].Value.watermark()
		}
		if o.CanDropLateRows() || o.IsQuietKafka() {
			c.measureTried(ctx, endpoint, id, &o)
		}
		job.Operators = append(job.Operators, o)
	}
	job.Runs = statuses["RUNNING"] && !statuses["DEPLOYING"] && !statuses["INITIALIZING"]
	if slices.Contains([]string{"FAILED", "CANCELED", "SUSPENDED"}, answer.State) {
		var exceptions exceptionsAnswer
		job.Failure = "its job is " + answer.State
		if c.get(ctx, endpoint, jobPath(id, "/exceptions"), &exceptions) == nil && exceptions.newest(verticesAnswer{}) != nil {
			job.Failure = advised(*exceptions.newest(verticesAnswer{}), failure.AtRunning)
		}
	}
	return job, nil
}

// measureTried adds an operator's late rows and partitions. What cannot be read stays unknown.
func (c *Client) measureTried(ctx context.Context, endpoint, id string, o *trial.Operator) {
	var offered, counts []rowAggregate
	if c.get(ctx, endpoint, metricsOf(id, o.ID), &offered) != nil {
		return
	}
	var late []string
	for _, m := range offered {
		o.HasPartitions = o.HasPartitions || partitionMetric.MatchString(m.ID)
		if strings.HasSuffix(m.ID, lateSuffix) {
			late = append(late, m.ID)
		}
	}
	if len(late) > 0 && c.get(ctx, endpoint, metricsOf(id, o.ID)+queryFor(late)+"&agg=sum", &counts) != nil {
		return
	}
	o.HasMetrics = len(offered) > 0
	for _, m := range counts {
		o.Late += int64(max(m.Sum, 0))
	}
}
