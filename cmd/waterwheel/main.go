// Command waterwheel is what people call: it declares jobs at a hub and shows what became of them.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/dev"
	"github.com/waterwheel-io/waterwheel/internal/example"
)

// version may be set by the linker; build.Version knows it else.
var version string

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second one ends it at once, whatever it is doing
	code := cli.Main(ctx, build.Version(version), os.Args[1:], dev.Command(exampleJob()))
	stop()
	os.Exit(code)
}

// exampleJob is what the manifests in docs/examples run.
func exampleJob() dev.Example {
	return dev.Example{Jar: "ledger.jar", Main: "dev.waterwheel.e2e.Ledger", Args: []string{"--rate", "20", "--keys", "10", "--print"}, Build: func(ctx context.Context, lib, javac string) (string, error) {
		return example.Build(ctx, example.Options{FlinkLib: lib, Javac: javac})
	}}
}
