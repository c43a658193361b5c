package main

import (
	"fmt"
	"io"
	"log/slog"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

func initCommand() *cobra.Command {
	cfg := hub.DefaultConfig()
	var admin string
	var ifEmpty bool
	c := &cobra.Command{
		Use: "init", Short: "Create a hub and its first admin", Args: cobra.NoArgs,
		Example: `  waterwheel-hub init --dir /var/lib/waterwheel --trust-domain example.org --name hub.example.org \
      --agents :7443 --agents-advertise hub.example.org:7443 --admin :7444 --admin-advertise hub.example.org:7444`,
		RunE: func(c *cobra.Command, _ []string) error {
			var err error
			if cfg.Dir, err = filepath.Abs(cfg.Dir); err != nil {
				return err
			}
			if ifEmpty {
				if there, err := hub.Exists(cfg); err != nil || there {
					return tellExists(c.OutOrStdout(), cfg, err)
				}
			}
			file, files, err := hub.Init(c.Context(), cfg, admin, slog.New(slog.DiscardHandler))
			if err != nil {
				return err
			}
			fmt.Fprintln(c.OutOrStdout(), "Created the hub. Start it in a shell of its own; Ctrl-C stops it:")
			if path := shell.FindingThis(); path != "" {
				fmt.Fprintf(c.OutOrStdout(), "  %s\n", path)
			}
			fmt.Fprintf(c.OutOrStdout(), "  %s\n", shell.Line("waterwheel-hub", "--config", file))
			tellAdmin(c.OutOrStdout(), admin, files, cfg.AdminAddr())

			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&cfg.Dir, "dir", "", "directory to create")
	f.StringVar(&cfg.TrustDomain, "trust-domain", "waterwheel", "SPIFFE trust domain of the hub and its agents")
	f.StringVar(&cfg.Agents.Listen, "agents", cfg.Agents.Listen, "address to listen on for agents")
	f.StringVar(&cfg.Agents.Advertise, "agents-advertise", "", "host:port at which agents reach the hub")
	f.StringVar(&cfg.Admin.Listen, "admin", cfg.Admin.Listen, "address to listen on for admins")
	f.StringVar(&cfg.Admin.Advertise, "admin-advertise", "", "host:port at which admins reach the hub")
	f.StringVar(&cfg.Metrics.Listen, "metrics", cfg.Metrics.Listen, "loopback address for metrics and health checks")
	f.BoolVar(&cfg.Metrics.Public, "metrics-public", false, "allow a --metrics address that other hosts can reach")
	f.StringVar(&cfg.Health.Listen, "health", "", "address for health checks only, for probes from other hosts")
	f.StringSliceVar(&cfg.Names, "name", cfg.Names, "DNS names and IP addresses of the hub's certificate")
	f.DurationVar(&cfg.CertificateLife, "certificate-life", cfg.CertificateLife, "lifetime of agents' certificates")
	f.StringVar(&admin, "admin-name", "admin", "name of the first admin")
	f.BoolVar(&ifEmpty, "if-empty", false, "do nothing if the directory already holds a hub of this trust domain")
	c.MarkFlagRequired("dir") //nolint:errcheck // the flag stands above

	return c
}

// tellExists says that there is nothing to make.
func tellExists(w io.Writer, cfg hub.Config, err error) error {
	if err == nil {
		fmt.Fprintf(w, "%s already holds a hub of trust domain %s; nothing changed\n", cfg.Dir, cfg.TrustDomain)
	}

	return err
}

// tellAdmin says how to use an admin's files. Each command can be pasted into a shell.
func tellAdmin(w io.Writer, name, files, addr string) {
	fmt.Fprintf(w, "Created admin %s. These files hold its private key; keep them on that admin's machine:\n  %s\n", name, files)
	fmt.Fprintln(w, "To use them, while the hub runs:")
	if path := shell.FindingThis(); path != "" {
		fmt.Fprintf(w, "  %s\n", path)
	}
	fmt.Fprintf(w, "  %s\n  waterwheel get clusters\n", shell.Export("WATERWHEEL_CONFIG", filepath.Join(files, "config.yaml")))
	fmt.Fprintf(w, "Or with curl:\n  %s\n", shell.Line("curl", "--cacert", filepath.Join(files, "ca.pem"), "--cert", filepath.Join(files, "cert.pem"),
		"--key", filepath.Join(files, "key.pem"), "--json", "{}", "https://"+addr+"/waterwheel.admin.v1.ClusterService/ListClusters"))
}
