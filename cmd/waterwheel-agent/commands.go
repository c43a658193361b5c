package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

func command() *cobra.Command {
	var file, mirror string
	root := &cobra.Command{
		Use: "waterwheel-agent", Short: "Run the hub's Flink jobs in one cluster; they keep running when the agent stops", Args: cobra.NoArgs,
		SilenceUsage: true, SilenceErrors: true, CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		Example: "  waterwheel-agent --config /etc/waterwheel/agent.yaml",
		RunE:    func(c *cobra.Command, _ []string) error { return run(c.Context(), file, mirror) },
	}
	root.PersistentFlags().StringVar(&file, "config", "agent.yaml", "the agent's configuration file")
	root.Flags().StringVar(&mirror, "maven-mirror", "", "`URL` of the Maven repository for connectors and jars (default: maven.mirror of the file, or Maven Central)")
	build.AddFlag(root, build.Version(version))
	root.AddCommand(
		rbacCommand(&file), doctorCommand(&file), controllerCommand(),
		&cobra.Command{
			Use: "down", Short: "Stop all jobs of this agent without savepoints, and in Kubernetes remove the agent; job state stays in its storage", Args: cobra.NoArgs,
			Example: "  waterwheel-agent down --config /etc/waterwheel/agent.yaml",
			RunE:    func(c *cobra.Command, _ []string) error { return down(c.Context(), file, c.OutOrStdout()) },
		},
		&cobra.Command{
			Use: "takeover", Short: "Let the agent start its jobs after its directory was moved or copied here; the other agent must be gone", Args: cobra.NoArgs,
			Example: "  waterwheel-agent takeover --config /etc/waterwheel/agent.yaml",
			RunE:    func(c *cobra.Command, _ []string) error { return takeOver(file, c.OutOrStdout()) },
		},
		build.Command("waterwheel-agent", build.Version(version)),
	)
	return root
}

func run(ctx context.Context, file, mirror string) error {
	cfg, err := agent.LoadConfig(file)
	if err != nil {
		agent.ReportInvalidConfig(ctx, file, build.Version(version))
		return err
	}
	cfg.Maven.Mirror = cmp.Or(mirror, cfg.Maven.Mirror, os.Getenv(connector.EnvMirror))
	if err := connector.CheckMirror(cfg.Maven.Mirror); err != nil {
		return fmt.Errorf("--maven-mirror or %s: %w", connector.EnvMirror, err)
	}
	log, err := telemetry.NewLogger(os.Stderr, cfg.Log.Format, cfg.Log.Level)
	if err != nil {
		return err
	}
	return agent.Serve(ctx, cfg, agent.Deps{Version: build.Version(version), Logger: log})
}

func takeOver(file string, out io.Writer) error {
	cfg, err := agent.LoadConfig(file)
	if err != nil {
		return err
	}
	return agent.TakeOver(cfg, out)
}

func down(ctx context.Context, file string, out io.Writer) error {
	cfg, err := agent.LoadConfig(file)
	if err != nil {
		return err
	}
	return agent.EndRuns(ctx, cfg, out)
}
