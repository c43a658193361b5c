package cli

import (
	"strings"
	"testing"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestATreeHasEachStepOnceBelowItsLastInput(t *testing.T) {
	step := func(title string, inputs ...int32) *flinkv1.Step {
		return flinkv1.Step_builder{Title: title, Inputs: inputs}.Build()
	}
	steps := []*flinkv1.Step{step("a"), step("b"), step("Join", 0, 1), step("\x1b[2J", 2)}
	steps[2].SetFindings([]*flinkv1.Finding{flinkv1.Finding_builder{Kind: "OfALaterRelease"}.Build()})
	var p sheet
	p.tree(flinkv1.Graph_builder{Steps: steps}.Build())
	lines := strings.Split(p.String(), "\n")[1:]
	for i, want := range []string{"1. a ", "└─ to 3. Join ", "2. b ", "└─ 3. Join ", `   └─ 4. \x1b[2J `} {
		if !strings.HasPrefix(lines[i], want) || strings.HasSuffix(lines[i], "OfALaterRelease") != (i == 3) {
			t.Errorf("line %d is not %q:\n%s", i, want, p.String())
		}
	}
}
