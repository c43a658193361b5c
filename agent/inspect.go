package agent

import (
	"context"
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/agent/inspect"
	"github.com/waterwheel-io/waterwheel/agent/share"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// InspectConfig is what callers of the hub may read of jobs. By default they may read nothing.
type InspectConfig struct {
	Logs    bool `yaml:"logs"`
	FlinkUI bool `yaml:"flinkUI"`
	Rows    bool `yaml:"rows"`
}

// The ports of an inspector. A Runtime or Flink in Deps may lack them.
type (
	logLister interface {
		Logs(ctx context.Context, uid string) ([]joblog.Log, error)
	}
	pageGetter interface {
		Page(ctx context.Context, endpoint, path string) (status int, contentType string, body []byte, err error)
	}
)

// forbids says why the owner does not allow something; empty: it is allowed.
func (c Config) forbids(what, value string, on bool) string {
	source := "configuration"
	if c.Runtime.Kind == kindKubernetes {
		source = "chart"
	}
	switch {
	case !on:
		return fmt.Sprintf("its owner has not allowed %s: set %s: true in the agent's %s", what, value, source)
	case c.Jobs.keepsTexts():
		return fmt.Sprintf("its owner keeps the texts of failures in the cluster, and so %s too: jobs.failureTexts is %s in the agent's %s", what, c.Jobs.FailureTexts, source)
	}
	return ""
}

func (c Config) noLogs() string { return c.forbids("logs", "inspect.logs", c.Inspect.Logs) }

func (a *Agent) newInspector(deps Deps) *inspect.Inspector {
	cfg := inspect.Config{
		NoLogs: a.cfg.noLogs(), NoUI: a.cfg.forbids("Flink's UI", "inspect.flinkUI", a.cfg.Inspect.FlinkUI),
		Current: a.view.run, Secrets: a.guard, NoNames: a.cfg.forbids("the names of operators", "", true),
		Tries: inspect.Tries{Forbidden: a.cfg.forbids("tries", "inspect.rows", a.cfg.Inspect.Rows), Flink: deps.Flink},
		Logs:  func(context.Context, string) ([]joblog.Log, error) { return nil, errors.ErrUnsupported },
		Page: func(context.Context, string, string) (int, string, []byte, error) {
			return 0, "", nil, errors.ErrUnsupported
		},
	}
	if a.figures != nil {
		cfg.Graph = a.figures.Graph
	}
	if a.cfg.Jobs.confines() {
		cfg.Alias = a.filter.Alias
	}
	var place any = deps.Runtime
	if sharing, ok := place.(*share.Runtime); ok {
		place = sharing.Place
	}
	if l, ok := place.(logLister); ok {
		cfg.Logs = l.Logs
	}
	if g, ok := deps.Flink.(pageGetter); ok {
		cfg.Page = g.Page
	}
	return inspect.New(cfg)
}

// inspected tells an inspector what is seen of a job.
func inspected(look observer, in *inspect.Inspector) observer {
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		if err == nil && seen.Blind == "" {
			in.Saw(o, seen.Runs)
			in.Governs(o.UID, seen.Policy)
		}
		return seen, err
	}
}

// run is the one that a job's last status describes.
func (v *view) run(uid string) flink.Run {
	v.mu.Lock()
	defer v.mu.Unlock()
	s := v.jobs[uid].status
	return flink.Run{UID: uid, Term: s.Term, Run: s.Run}
}
