package main

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/build"
)

func command() *cobra.Command {
	var file, replicaHost string
	root := &cobra.Command{
		Use: "waterwheel-hub", Short: "Run the hub, which stores jobs and sends them to the agents", Args: cobra.NoArgs, SilenceUsage: true, SilenceErrors: true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		Example:           "  waterwheel-hub --config /var/lib/waterwheel/hub.yaml",
		RunE:              func(c *cobra.Command, _ []string) error { return serve(c.Context(), file, replicaHost) },
	}
	root.Flags().StringVar(&file, "config", "", "the hub's configuration file")
	root.Flags().StringVar(&replicaHost, "replica-host", "", "name or address at which other replicas reach this one, in place of database.replicaHost")
	build.AddFlag(root, build.Version(version))
	root.AddCommand(initCommand(), adminCommand(), contextCommand(), reachCommand(), keysCommand(), restoreCommand(), idleCommand(), databaseCommand(),
		build.Command("waterwheel-hub", build.Version(version)))

	return root
}

func adminCommand() *cobra.Command {
	var dir string
	var offline bool
	c := &cobra.Command{
		Use: "admin NAME", Short: "Create an admin without the API, if the hub is stopped or no admin is left (--offline)", Args: cobra.ExactArgs(1),
		Example: "  waterwheel-hub admin ann --offline --dir /var/lib/waterwheel",
		RunE: func(c *cobra.Command, args []string) error {
			if !offline {
				return errors.New("use `waterwheel admin create NAME`. If the hub is stopped or no admin is left, run this on the hub's machine with --offline")
			}
			cfg, err := hub.LoadConfig(filepath.Join(dir, hub.ConfigFile))
			if err != nil {
				return err
			}
			files, err := hub.IssueAdmin(cfg, args[0])
			if err == nil {
				tellAdmin(c.OutOrStdout(), args[0], files, cfg.AdminAddr())
			}

			return err
		},
	}
	c.Flags().StringVar(&dir, "dir", "", "directory of the hub")
	c.Flags().BoolVar(&offline, "offline", false, "sign with the root key in the hub's directory, without a running hub")
	c.MarkFlagRequired("dir") //nolint:errcheck // the flag stands two lines above

	return c
}

func contextCommand() *cobra.Command {
	var file, dir, admin, name, server string
	var create bool
	c := &cobra.Command{
		Use: "context", Short: "Print an admin's context, with the private key, for: waterwheel config import -", Args: cobra.NoArgs,
		Example: "  waterwheel-hub context --dir /var/lib/waterwheel | waterwheel config import - --use",
		RunE: func(c *cobra.Command, _ []string) error {
			if file == "" {
				file = filepath.Join(dir, hub.ConfigFile)
			}
			cfg, err := hub.LoadConfig(file)
			if err != nil {
				return err
			}
			if dir != "" {
				cfg.Dir = dir
			}
			text, err := hub.AdminContext(cfg, admin, name, server)
			if create && errors.Is(err, fs.ErrNotExist) {
				if _, err = hub.IssueAdmin(cfg, admin); err == nil {
					text, err = hub.AdminContext(cfg, admin, name, server)
				}
			}
			if err == nil {
				_, err = c.OutOrStdout().Write(text)
			}

			return err
		},
	}
	f := c.Flags()
	f.StringVar(&dir, "dir", "", "directory of the hub")
	f.StringVar(&file, "config", "", "the hub's configuration file (default DIR/hub.yaml)")
	f.StringVar(&admin, "admin", "admin", "name of the admin")
	f.StringVar(&server, "server", "", "host:port of the hub's admin API (default: the hub's adminAddress)")
	f.StringVar(&name, "name", "", "name of the context (default: the trust domain)")
	f.BoolVar(&create, "create", false, "create the admin's certificate if the directory has none")
	c.MarkFlagsOneRequired("dir", "config")

	return c
}
