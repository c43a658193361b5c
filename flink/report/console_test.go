package report

import (
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// onlyCommands are the remedies that the console cannot carry out, each with its reason.
var onlyCommands = map[flink.RemedyKind]string{}

func TestTheConsoleCarriesOutEachRemedy(t *testing.T) {
	page, err := os.ReadFile("../../hub/console/web/src/parts/actions.tsx")
	if err != nil {
		t.Fatal(err)
	}
	for kind, form := range forms {
		hasAction := form.Action != "" && strings.Contains(string(page), `case "`+form.Action+`":`)
		if isException := onlyCommands[kind] != ""; hasAction == isException {
			t.Errorf("%s has the action %q: give it one that actions.tsx knows, or else a reason in onlyCommands", kind, form.Action)
		}
	}
}
