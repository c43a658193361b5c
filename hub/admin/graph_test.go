package admin

import (
	"testing"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestAFindingMarksItsSinkOrElseItsVertex(t *testing.T) {
	steps := []*flinkv1.Step{
		flinkv1.Step_builder{Vertex: "v", Operators: "Join[3] -> Sink: out[4]"}.Build(), flinkv1.Step_builder{Vertex: "v", Operators: "Sink: out[4]"}.Build(),
	}
	placeFindings(steps, []*flinkv1.Finding{
		flinkv1.Finding_builder{Kind: "NoOutput", Vertex: "v", Operator: "Sink: out[4]"}.Build(),
		flinkv1.Finding_builder{Kind: "RowsAreLate", Vertex: "v", Operator: "Join[3]"}.Build(),
		flinkv1.Finding_builder{Kind: "WithoutAVertex"}.Build(),
	})
	for i, want := range []string{"RowsAreLate", "NoOutput"} {
		if got := steps[i].GetFindings(); len(got) != 1 || got[0].GetKind() != want {
			t.Errorf("step %d has %v, want %s", i, got, want)
		}
	}
}
