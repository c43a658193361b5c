package fleet

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/offline/engine"
)

func TestTheWorkflowGetsNoStandInForTheOfficialImage(t *testing.T) {
	t.Setenv("PATH", t.TempDir()) // without docker, each pull fails
	b := &Base{Engine: &engine.Engine{}, say: newTeller(io.Discard)}
	for value, mustFail := range map[string]bool{"": false, "required": true} {
		t.Setenv(envOfficialImage, value)
		if pulled, err := b.pullOfficial(t.Context(), "flink:2.3.0-java17"); pulled || (err != nil) != mustFail {
			t.Errorf("with %q, it is pulled: %t, with the error %v", value, pulled, err)
		}
	}
	workflow, err := os.ReadFile("../../../../.github/workflows/ci.yaml")
	if err != nil || !strings.Contains(string(workflow), envOfficialImage+": required") {
		t.Errorf("the workflow does not set %s: %v", envOfficialImage, err)
	}
}
