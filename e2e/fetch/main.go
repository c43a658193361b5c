// Command fetch downloads Flink into the cache and builds the example job: the versions named, or all.
// With -maven it builds nothing, and prints the properties by which agent/launcher/pom.xml finds that Flink.
package main

import (
	"context"
	"flag"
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
	maven := flag.Bool("maven", false, "print the properties for agent/launcher/pom.xml")
	flag.Parse()
	versions := flag.Args()
	if len(versions) == 0 {
		versions = flinkdist.Versions()
	}
	for _, version := range versions {
		dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: version, Progress: func(line string) { fmt.Fprintln(os.Stderr, line) }})
		if err == nil && !*maven {
			_, err = example.Build(ctx, example.Options{FlinkLib: dist.Lib})
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		if *maven {
			fmt.Printf("-Dflink.version=%s -Dflink.lib=%s\n", dist.Version, dist.Lib)
		} else {
			fmt.Printf("Flink %s is in %s\n", dist.Version, dist.Home)
		}
	}
}
