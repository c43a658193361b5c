package sim_test

import (
	"context"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// sampled is a Flink whose jobs have one vertex.
type sampled struct{ sim.Tools }

func (sampled) Gauges(context.Context, string, string) (g flink.Gauges, _ error) { return g, nil }

func (sampled) Figures(context.Context, string, string, flink.Gauges) (flink.Figures, error) {
	return flink.Unmeasured(time.Now()), nil
}

func (sampled) Load(context.Context, string, string, flink.Gauges) (flink.Figures, flink.Counted, error) {
	v := flink.VertexCounted{ID: "v", Source: true, Parallelism: 1, Records: float64(time.Now().Unix())}
	return flink.Unmeasured(time.Now()), flink.Counted{At: time.Now(), Vertices: []flink.VertexCounted{v}}, nil
}

func (sampled) Sample(context.Context, string, string, flink.Gauges) (diagnose.Sample, error) {
	v := diagnose.Vertex{ID: "v", Name: "Source: db://ann:hunter22@salaries -> Sink: out", Parallelism: 1, Watermark: time.Now().Add(-7 * time.Second)}
	return diagnose.Sample{At: time.Now(), Vertices: []diagnose.Vertex{v}}, nil
}

func TestTheGraphFollowsTheOwnersPolicyAndSaysWhyItIsMissing(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		const describe = "describe job " + jobName
		s.prints(describe, 0, "The agent has not measured the job yet")

		s.member("north").Adapt = func(_ *agent.Config, deps *agent.Deps) {
			deps.Flink = sampled{deps.Flink.(sim.Tools)}
		}
		s.allow(agent.InspectConfig{})
		s.wait(time.Minute)
		s.omits(s.prints(describe, 0, "@salaries", "└─ 2. out", "7s behind", "Watermark delay:"), "hunter22")

		s.own("north", agent.PolicyConfig{FailureTexts: agent.TextsClass})
		s.wait(time.Minute)
		s.omits(s.prints(describe, 0, "1. Source 1", "└─ 2. Sink 1", "Cluster north gives no names"), "salaries")

		s.stopAgent("north")
		s.wait(time.Minute)
		s.prints(describe, 0, "Cluster north is not connected, and only its agent has the graph")
		s.startAgent("north")
	})
}
