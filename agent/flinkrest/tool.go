package flinkrest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// ErrNoTools says that a JobManager does not have the class of a tool: an older agent started its run.
var ErrNoTools = errors.New("the JobManager does not have this tool")

// Tool runs a class of the launcher's jar in the JobManager and reads its JSON
// answer. It starts no job. An error means that the answer is not known, never
// that it is no.
func (c *Client) Tool(ctx context.Context, endpoint, class string, args []string, answer any) error {
	return c.tool(ctx, c.observe, endpoint, class, args, answer)
}

func (c *Client) tool(ctx context.Context, limit time.Duration, endpoint, class string, args []string, answer any) error {
	body := programBody{EntryClass: launcher.Package + "." + class, Args: args, Parallelism: 1}
	return wrap("run tool "+class, c.runTool(ctx, limit, endpoint, body, answer))
}

func (c *Client) runTool(ctx context.Context, limit time.Duration, endpoint string, body programBody, answer any) error {
	var plan struct {
		Plan struct {
			Name string `json:"name"`
		} `json:"plan"`
	}
	err := c.call(ctx, limit, http.MethodPost, endpoint, "/jars/"+jarID+"/plan", body, &plan)
	if err == nil {
		if err = json.Unmarshal([]byte(plan.Plan.Name), answer); err != nil {
			err = fmt.Errorf("%w: %w", errNotJSON, err)
		}
	}
	if missing(err, body.EntryClass) {
		err = ErrNoTools
	}
	return err
}

// missing reports whether a program failed since the JobManager does not know a class.
func missing(err error, class string) bool {
	e, ok := errors.AsType[*answerError](err)
	if !ok {
		return false
	}
	for _, l := range e.Chain {
		if strings.HasSuffix(l.Class, ".ClassNotFoundException") && strings.Contains(l.Message, class) {
			return true
		}
	}
	return false
}

// fetchingLimit bounds a question that is only about words.
const fetchingLimit = 3 * time.Second

// Fetching says which jar a JobManager fetches, and how far it is; empty: none, or it did not answer.
func (c *Client) Fetching(ctx context.Context, endpoint string) string {
	var a struct {
		Fetching string `json:"fetching"`
	}
	if err := c.tool(ctx, fetchingLimit, endpoint, "Fetching", nil, &a); err != nil {
		c.log.DebugContext(ctx, "it is not known what the JobManager fetches", "err", err)
	}
	return a.Fetching
}

// mainAnswer is what the launcher says of the program's main(), and what it writes down.
type mainAnswer struct {
	Main    flink.MainState `json:"main"`
	Jobs    []string        `json:"jobs"`
	Failure string          `json:"failure"`
}

// main asks what became of the program's main(); nil when the run has no launcher.
func (c *Client) main(ctx context.Context, endpoint string) *flink.Main {
	var a mainAnswer
	switch err := c.Tool(ctx, endpoint, "Main", nil, &a); {
	case errors.Is(err, ErrNoTools):
		return nil
	case err != nil:
		c.log.DebugContext(ctx, "the state of main() is not known", "err", err)
		return &flink.Main{}
	}
	return a.observed()
}

func (a mainAnswer) observed() *flink.Main {
	m := &flink.Main{Main: a.Main, Jobs: a.Jobs}
	if a.Failure == "" {
		return m
	}
	chain := failure.Parse(a.Failure)
	if len(a.Jobs) < 2 && strings.HasSuffix(failure.Innermost(chain).Class, ".JobCancellationException") {
		m.Main = flink.MainFinished // it ended since somebody canceled the run's job
		return m
	}
	m.Cause = new(failure.Telling(chain, failure.AtStart))
	m.Cause.Stack = failure.ShortStack(a.Failure)
	return m
}
