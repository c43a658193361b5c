package inspect

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// graph needs no consent of the owner, since it has no rows. Its names are treated like the text of a failure.
// It never refuses: the hub takes a refusal for that of an older agent.
func (in *Inspector) graph(ctx context.Context, found []job, send sender) error {
	if len(found) == 0 || in.cfg.Graph == nil {
		return send(agentv1.AnswerRequest_builder{Graph: wire.GraphToProto(diagnose.Graph{})})
	}
	j, withheld := found[0], in.cfg.NoNames
	if withheld == "" && !in.canMask(ctx, j) {
		withheld = "the job uses Secrets, which the agent cannot mask until the JobManager has answered"
	}
	g := in.cfg.Graph(j.uid, func(text string) string { return secret.Mask(in.cfg.Secrets.Mask(j.uid, text)) })
	if withheld != "" {
		counts := map[string]int{}
		for i := range g.Steps {
			s := &g.Steps[i]
			counts[s.Kind]++
			s.Title, s.Detail, s.Operators = fmt.Sprintf("%s %d", s.Kind, counts[s.Kind]), "", ""
		}
	}
	if alias := in.cfg.Alias; alias != nil {
		for i := range g.Steps {
			g.Steps[i].Vertex = alias(g.Steps[i].Vertex)
		}
	}
	p := wire.GraphToProto(g)
	p.SetNamesWithheld(withheld)
	return send(agentv1.AnswerRequest_builder{Graph: p})
}

// canMask asks the JobManager only if the job has secrets, and only once. That goes on if the reader leaves, for the next one.
func (in *Inspector) canMask(ctx context.Context, j job) bool {
	r := in.current(j)
	r.REST = flink.REST{}
	_, enough := in.cfg.Secrets.Learn(ctx, j.uid, j.spec, r)
	return enough || in.learn(context.WithoutCancel(ctx), j, flinkOf(r))
}
