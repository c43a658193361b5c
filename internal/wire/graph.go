package wire

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Bounds of a graph, which keep it within one message.
const (
	maxSteps     = 512
	maxStepText  = 120 // bytes
	maxOperators = 400
)

// GraphToProto writes a graph, within its bounds.
func GraphToProto(g diagnose.Graph) *flinkv1.Graph {
	p := flinkv1.Graph_builder{SampledAt: stamp(g.At)}
	for _, s := range g.Steps {
		p.Steps = append(p.Steps, flinkv1.Step_builder{
			Kind: s.Kind, Title: s.Title, Detail: s.Detail, Operators: s.Operators, Line: s.Line, Vertex: s.Vertex, Inputs: s.Inputs,
			Parallelism: s.Parallelism, Rate: s.Rate, Busy: s.Busy, BackPressure: s.BackPressure, Watermark: stamp(s.Watermark),
			StateBytes: s.StateBytes, LateRows: s.LateRows,
		}.Build())
	}
	return BoundGraph(p.Build())
}

// BoundGraph makes a graph small and printable, and keeps only inputs that come before their step. So it has no cycle.
func BoundGraph(g *flinkv1.Graph) *flinkv1.Graph {
	g.SetSteps(g.GetSteps()[:min(len(g.GetSteps()), maxSteps)])
	g.SetNamesWithheld(shortened(g.GetNamesWithheld(), maxOperators))
	for i, s := range g.GetSteps() {
		s.SetKind(shortened(s.GetKind(), maxStepText))
		s.SetTitle(shortened(s.GetTitle(), maxStepText))
		s.SetDetail(shortened(s.GetDetail(), maxStepText))
		s.SetVertex(shortened(s.GetVertex(), maxStepText))
		s.SetOperators(shortened(s.GetOperators(), maxOperators))
		s.SetFindings(nil)
		var inputs []int32
		for _, input := range s.GetInputs()[:min(len(s.GetInputs()), maxSteps)] {
			if input >= 0 && int(input) < i {
				inputs = append(inputs, input)
			}
		}
		s.SetInputs(inputs)
	}
	return g
}

func shortened(text string, most int) string {
	if text = printable.Line(text); len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most-len("…")], "") + "…"
}
