package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

func databaseCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "database", Short: "Prepare the PostgreSQL database that replicas of the hub share", Args: cobra.NoArgs,
		Example: "  waterwheel-hub database init --config /var/lib/waterwheel/hub.yaml",
	}
	var wait time.Duration
	move := withConfig(&cobra.Command{
		Use: "import", Short: "Move the store of a stopped hub into an empty database",
		Example: "  waterwheel-hub database import --config /var/lib/waterwheel/hub.yaml --wait 2m",
	},
		func(ctx context.Context, cfg hub.Config, out io.Writer) error {
			return importStore(ctx, cfg, out, wait)
		})
	move.Flags().DurationVar(&wait, "wait", 0, "how long to wait for the hub to stop")
	c.AddCommand(move,
		withConfig(&cobra.Command{
			Use: "init", Short: "Create a new hub in an empty database (no change if it holds this hub)",
			Example: "  waterwheel-hub database init --config /var/lib/waterwheel/hub.yaml",
		}, initDatabase),
		withConfig(&cobra.Command{
			Use: "restored", Short: "Say that the database was restored by its own means, so that the hub asks its agents",
			Example: "  waterwheel-hub database restored --config /var/lib/waterwheel/hub.yaml",
		}, reportRestored))

	return c
}

// withConfig adds the flag --config, and calls run with what the file says.
func withConfig(c *cobra.Command, run func(context.Context, hub.Config, io.Writer) error) *cobra.Command {
	file := c.Flags().String("config", "", "the hub's configuration file, with database.urlFile")
	c.MarkFlagRequired("config") //nolint:errcheck // the flag stands above
	c.Args = cobra.NoArgs
	c.RunE = func(c *cobra.Command, _ []string) error {
		cfg, err := hub.LoadConfig(*file)
		if err != nil {
			return err
		}

		return run(c.Context(), cfg, c.OutOrStdout())
	}

	return c
}

func initDatabase(ctx context.Context, cfg hub.Config, out io.Writer) error {
	created, err := hub.InitDatabase(ctx, cfg)
	switch {
	case err != nil:
		return err
	case created:
		fmt.Fprintln(out, "Created the hub in the database. Start its replicas.")
	default:
		fmt.Fprintln(out, "The database already holds this hub; nothing changed.")
	}

	return nil
}

func importStore(ctx context.Context, cfg hub.Config, out io.Writer, wait time.Duration) error {
	fmt.Fprintln(out, "Checking and copying the store.")
	for end := time.Now().Add(wait); ; {
		info, err := hub.ImportStore(ctx, cfg, func(rows int) { fmt.Fprintf(out, "Copied %d rows.\n", rows) })
		switch {
		case errors.Is(err, hub.ErrImported):
			fmt.Fprintln(out, "The database already holds this hub; nothing changed.")

			return nil
		case errors.Is(err, store.ErrLocked) && time.Now().Before(end):
			continue // each try waits a second for the lock
		case errors.Is(err, store.ErrLocked):
			return fmt.Errorf("a hub runs in %s: stop it first; jobs keep running", cfg.Dir)
		case err != nil:
			return err
		}
		fmt.Fprintf(out, "Moved revision %d into the database. Jobs: %d, clusters: %d.\nThe old store is kept in %s. Start the replicas.\n",
			info.Revision, info.Jobs, info.Clusters, info.PreviousDir)

		return nil
	}
}

func reportRestored(ctx context.Context, cfg hub.Config, out io.Writer) error {
	if err := hub.ReportRestoredDatabase(ctx, cfg); err != nil {
		return err
	}
	fmt.Fprint(out, "The next leader asks the agents for their jobs.\n", afterRestore)

	return nil
}

func createKeysCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "create", Short: "Print the private keys of a new hub on PostgreSQL. Whoever has them can act as the hub", Args: cobra.NoArgs,
		Example: "  (umask 077; waterwheel-hub keys create --trust-domain example.org > hub.keys)",
	}
	domain := c.Flags().String("trust-domain", "waterwheel", "SPIFFE trust domain of the hub and its agents")
	c.RunE = func(c *cobra.Command, _ []string) error {
		text, err := hub.NewKeys(*domain)
		if err == nil {
			_, err = c.OutOrStdout().Write(text)
		}

		return err
	}

	return c
}
