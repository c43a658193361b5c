package helptest

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"mvdan.cc/sh/v3/syntax"
)

// CheckExamples reports each command that has no example of itself or of a command below it. It also reports each call of the
// program in an example whose command, flags or number of arguments are wrong. Parsing sets flags, so each call gets a new tree.
func CheckExamples(newRoot func() *cobra.Command) error {
	var faults []error
	for _, c := range commandsFrom(newRoot()) {
		if err := checkExample(c, newRoot); err != nil {
			faults = append(faults, fmt.Errorf("%s: %w", c.CommandPath(), err))
		}
	}
	return errors.Join(faults...)
}

func checkExample(c *cobra.Command, newRoot func() *cobra.Command) error {
	calls, err := callsIn(c.Example, c.Root().Name())
	if err != nil {
		return fmt.Errorf("a shell cannot read its example: %w", err)
	}
	shown := false
	for _, args := range calls {
		called, err := parse(newRoot(), args)
		if err != nil {
			return fmt.Errorf("example %q: %w", strings.Join(args, " "), err)
		}
		shown = shown || strings.HasPrefix(called.CommandPath()+" ", c.CommandPath()+" ")
	}
	if !shown {
		return errors.New("no example calls it: add one to its Example")
	}
	return nil
}

// callsIn are the arguments of each call of a program in a script, also in pipes and substitutions. Words keep their quotes.
func callsIn(script, program string) (calls [][]string, err error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return nil, err
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		if call, is := node.(*syntax.CallExpr); is && len(call.Args) > 0 && call.Args[0].Lit() == program {
			var args []string
			for _, word := range call.Args[1:] {
				args = append(args, script[word.Pos().Offset():word.End().Offset()])
			}
			calls = append(calls, args)
		}
		return true
	})
	return calls, nil
}

// parse does what cobra does before it runs a command.
func parse(root *cobra.Command, args []string) (*cobra.Command, error) {
	c, rest, err := root.Find(args)
	if err != nil {
		return nil, err
	}
	if err := c.ParseFlags(rest); err != nil {
		return nil, err
	}
	words := c.Flags().Args()
	// A group lets any word pass, and refuses it only when it runs.
	if isGroup := c.HasSubCommands() && c.Use == c.Name(); isGroup && len(words) > 0 {
		return nil, fmt.Errorf("unknown command %q", words[0])
	}
	return c, errors.Join(c.ValidateArgs(words), c.ValidateRequiredFlags(), c.ValidateFlagGroups())
}
