// Command waterwheel is what people call: it declares jobs at a hub and shows what became of them.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// version may be set by the linker; build.Version knows it else.
var version string

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second one ends it at once, whatever it is doing
	code := cli.Main(ctx, build.Version(version), os.Args[1:], extraCommands()...)
	stop()
	os.Exit(code)
}

// extraCommands need packages that package cli does not import.
func extraCommands() []*cobra.Command {
	return []*cobra.Command{devCommand(), cli.TestCommand(sql.Jar)}
}
