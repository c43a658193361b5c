//go:build !linux

package main

import (
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// devCommand only explains itself: the development environment finds its processes through /proc.
func devCommand() *cobra.Command {
	return cli.LinuxOnly("dev", "Run a hub, agents and Flink on this machine")
}
