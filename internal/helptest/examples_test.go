package helptest

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func programWith(example string) func() *cobra.Command {
	return func() *cobra.Command {
		move := &cobra.Command{Use: "move JOB", Args: cobra.ExactArgs(1), Example: example, Run: func(*cobra.Command, []string) {}}
		move.Flags().String("to", "", "")
		move.Flags().Duration("timeout", 0, "")
		move.MarkFlagRequired("to")
		root := &cobra.Command{Use: "ww", Args: cobra.ArbitraryArgs, Example: "ww move clicks --to eu-2"}
		root.AddCommand(move)
		return root
	}
}

func TestAnExampleMayUseTheShell(t *testing.T) {
	if err := CheckExamples(programWith(`A=b ww move "two words" --to "$(cat target)" > log # a comment`)); err != nil {
		t.Error(err)
	}
}

func TestAWrongExampleIsReported(t *testing.T) {
	for example, want := range map[string]string{
		"":                                "no example calls it",
		"ww":                              "no example calls it",
		"ww mvoe a":                       `unknown command "mvoe"`,
		"ww move a b --to c":              "accepts 1 arg",
		"ww move a --to b --timeout soon": "must be a duration",
		"ww move a --to b\nww move a":     `"to" not set`,
		"yes | ww move a --from b":        "unknown flag: --from",
		`echo "$(ww move a --from b)"`:    "unknown flag: --from",
		"ww move 'a --to b":               "a shell cannot read",
	} {
		if err := CheckExamples(programWith(example)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", example, err, want)
		}
	}
}
