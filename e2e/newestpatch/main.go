// Command newestpatch fetches the newest patch release of a Flink version, and prints the FLINK_HOME by which tests run on it.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return fmt.Errorf("got %d arguments, want one version of Flink such as 2.3", len(args))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	say := func(line string) { fmt.Fprintln(os.Stderr, line) }
	patch, err := flinkdist.NewestPatch(ctx, flinkdist.Options{Version: args[0], Progress: say})
	if err != nil {
		return err
	}
	say("the newest patch of Flink " + args[0] + " is " + patch)
	home, err := flinkdist.Patched(ctx, flinkdist.Options{Version: patch, Progress: say})
	if err != nil {
		return err
	}
	fmt.Println(home)
	return nil
}
