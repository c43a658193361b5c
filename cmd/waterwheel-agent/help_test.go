package main

import (
	"flag"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/helptest"
)

var update = flag.Bool("update", false, "rewrite the page in docs/reference")

func TestEachCommandHasAnExampleThatParses(t *testing.T) {
	if err := helptest.CheckExamples(command); err != nil {
		t.Error(err)
	}
}

func TestTheReferenceHasTheHelpOfEachCommand(t *testing.T) {
	helptest.CheckPage(t, "../../docs/reference/waterwheel-agent.md", helptest.Reference(command()), *update)
}
