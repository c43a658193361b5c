// Command demo shows Waterwheel to a newcomer, and leaves everything running. Start it at the top of the repository.
//
//	demo             a hub, two agents and a job as processes; it breaks things and shows how they recover
//	demo kind        a hub, two agents and a job in kind clusters
//	demo kind-down   removes those clusters
//	demo clean       removes the clusters of the tests too
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

// flinkVersion is that of docs/examples/ledger.yaml.
const flinkVersion = "2.3"

func main() {
	dir := flag.String("dir", "", "directory of the environment; default: that of `waterwheel dev`")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	switch flag.Arg(0) {
	case "":
		err = tour(ctx, *dir)
	case "kind":
		err = inKind(ctx)
	case "kind-down":
		err = fleet.Remove(ctx, "demo", os.Stdout)
	case "clean":
		err = fleet.RemoveAll(ctx, os.Stdout)
	default:
		err = fmt.Errorf("unknown argument %q: use none, kind, kind-down or clean", flag.Arg(0))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}
