package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/dev"
	"github.com/waterwheel-io/waterwheel/internal/example"
)

// devCommand is `waterwheel dev`, with the job that the manifests in docs/examples run.
func devCommand() *cobra.Command {
	return dev.Command(dev.Example{
		Jar: "ledger.jar", Main: example.MainClass, Args: []string{"--rate", "20", "--keys", "10", "--print"},
		Build: func(ctx context.Context, lib, javac string) (string, error) {
			return example.Build(ctx, example.Options{FlinkLib: lib, Javac: javac})
		},
	})
}
