package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// LinuxOnly replaces a command on other systems than Linux. It fails with an explanation, whatever its arguments are.
func LinuxOnly(name, short string) *cobra.Command {
	return &cobra.Command{
		Use: name, Short: short + " (needs Linux)", DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fmt.Errorf("`%s` needs Linux: run it in a Linux virtual machine or in WSL 2", cmd.CommandPath())
		},
	}
}

// showsColour reports whether the user's terminal takes colour codes. The classic console of Windows prints them as text;
// newer terminals there name themselves in the environment.
func showsColour(system string, getenv func(string) string) bool {
	if getenv("NO_COLOR") != "" || getenv("TERM") == "dumb" {
		return false
	}
	return system != "windows" || getenv("WT_SESSION") != "" || getenv("TERM_PROGRAM") != ""
}
