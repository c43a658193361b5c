package agent

import (
	"context"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/internal/vitals"
	"github.com/waterwheel-io/waterwheel/agent/kube"
	"github.com/waterwheel-io/waterwheel/agent/kube/checks"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// health is what the hub is told of the agent's process; nil: the agent has no process of its own.
func (a *Agent) health(process *vitals.Process) *agenthealth.Report {
	if process == nil {
		return nil
	}
	r := process.Report()
	if a.figures != nil {
		r.SamplerLag = new(a.figures.Lag().Truncate(time.Millisecond))
	}
	return r
}

// followKubernetes keeps the version of Kubernetes up to date. Its requests are not counted: an owner may forbid them.
func followKubernetes(k KubernetesConfig, process *vitals.Process) run.Task {
	return run.Task{Name: "version of Kubernetes", Run: func(ctx context.Context) error {
		api, err := kube.Connect(k.Kubeconfig)
		if err != nil {
			return err
		}
		server, err := checks.New(api)
		if err != nil {
			return err
		}
		return process.FollowKubernetes(ctx, func(ctx context.Context) (string, error) {
			version, _, err := server.Version(ctx)
			return version, err
		})
	}}
}
