// Command waterwheel-hub is the hub: people declare jobs at it, agents take their orders from it.
//
//	waterwheel-hub init --dir DIR               make a new hub and its first admin
//	waterwheel-hub --config FILE                run until SIGTERM
//	waterwheel-hub admin NAME --offline --dir DIR   make a further admin
//	waterwheel-hub context --dir DIR            print a context of an admin, for waterwheel config import
//	waterwheel-hub reach HOST:PORT              tell whether the hub answers there
//	waterwheel-hub keys export|import --dir DIR save the hub's keys, or put them back
//	waterwheel-hub restore FILE --dir DIR       replace a stopped hub's database by a backup
//	waterwheel-hub database init|import|restored --config FILE   prepare the database of replicas
//	waterwheel-hub idle                         do nothing, in the place of a hub that is being restored
//	waterwheel-hub version
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

// version may be set by the linker; build.Version knows it else.
var version string

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := command().ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "error:", strings.ReplaceAll(err.Error(), "\n", "; "))
		os.Exit(1)
	}
}
