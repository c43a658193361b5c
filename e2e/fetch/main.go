// Command fetch downloads Flink into the cache and builds the example job: the versions named, or all.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/example"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	versions := os.Args[1:]
	if len(versions) == 0 {
		versions = flinkdist.Versions()
	}
	for _, version := range versions {
		dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: version, Progress: func(line string) { fmt.Println(line) }})
		if err == nil {
			_, err = example.Build(ctx, example.Options{FlinkLib: dist.Lib})
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		fmt.Printf("Flink %s is in %s\n", dist.Version, dist.Home)
	}
}
