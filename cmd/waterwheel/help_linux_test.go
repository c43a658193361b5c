package main

import (
	"flag"
	"testing"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/helptest"
)

var update = flag.Bool("update", false, "rewrite the page in docs/reference")

func command() *cobra.Command { return cli.New("test", extraCommands()...) }

func TestEachCommandHasAnExampleThatParses(t *testing.T) {
	if err := helptest.CheckExamples(command); err != nil {
		t.Error(err)
	}
}

func TestTheReferenceHasTheHelpOfEachCommand(t *testing.T) {
	helptest.CheckPage(t, "../../docs/reference/waterwheel.md", helptest.Reference(command()), *update)
}
