package dev

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/dev/relay"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// dev is one world, seen from a command.
type dev struct {
	at       layout
	bin      binaries
	out      io.Writer
	examples []Example
}

// DefaultDir is where a world lies when nobody says otherwise.
func DefaultDir(getenv func(string) string) (string, error) {
	base := getenv("XDG_DATA_HOME")
	if base == "" {
		home := getenv("HOME")
		if home == "" {
			return "", errors.New("HOME is not set: set the directory with --dir")
		}
		base = filepath.Join(home, ".local", "share")
	}
	return filepath.Join(base, "waterwheel", "dev"), nil
}

// Command is `waterwheel dev`. Its up puts the examples into the world's usrlib.
func Command(examples ...Example) *cobra.Command {
	var dir string
	open := func(c *cobra.Command) (dev, error) {
		d, err := openWorld(dir, c.OutOrStdout())
		d.examples = examples
		return d, err
	}
	root := &cobra.Command{
		Use:     "dev",
		Short:   "Run a hub, agents and Flink on this machine",
		Long:    "Runs a hub, agents and Flink as processes on this machine, for development and tests.",
		Example: "  waterwheel dev up\n  waterwheel dev status\n  waterwheel dev down",
	}
	root.PersistentFlags().StringVar(&dir, "dir", "", "directory of this environment (default ~/.local/share/waterwheel/dev)")
	root.AddCommand(upCommand(open), downCommand(open), statusCommand(open), cutCommand(open), healCommand(open), kafkaCommand(open), superviseCommand(open))
	return root
}

// openWorld finds the programs and the directory.
func openWorld(dir string, out io.Writer) (dev, error) {
	bin, err := findBinaries()
	if err != nil {
		return dev{}, err
	}
	if dir == "" {
		if dir, err = DefaultDir(os.Getenv); err != nil {
			return dev{}, err
		}
	}
	if dir, err = resolve(dir); err != nil {
		return dev{}, err
	}
	if strings.ContainsAny(dir, "|\n") {
		return dev{}, fmt.Errorf("%q: the directory must not contain | or a line break", dir)
	}
	return dev{at: layout(dir), bin: bin, out: out}, nil
}

// resolve is the one name of a directory, whether or not it exists yet: it is
// part of what its processes are found by.
func resolve(dir string) (string, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	rest := ""
	for p := abs; ; p = filepath.Dir(p) {
		if name, err := filepath.EvalSymlinks(p); err == nil {
			return filepath.Join(name, rest), nil
		}
		if p == filepath.Dir(p) {
			return abs, nil
		}
		rest = filepath.Join(filepath.Base(p), rest)
	}
}

type opener func(*cobra.Command) (dev, error)

func upCommand(open opener) *cobra.Command {
	var o upOptions
	c := &cobra.Command{
		Use: "up", Short: "Start everything that is not running", Args: cobra.NoArgs,
		Example: "  waterwheel dev up\n  waterwheel dev up --kafka\n  waterwheel dev up --clusters 3 --flink 2.3 --flink 1.20",
		RunE: func(c *cobra.Command, _ []string) error {
			if o.clusters < 0 || o.clusters > maxClusters {
				return fmt.Errorf("--clusters %d: must be 1 to %d", o.clusters, maxClusters)
			}
			if _, err := flink.ParseMemory(o.memory); o.memory != "" && err != nil {
				return fmt.Errorf("--memory %q: must be an amount such as 8Gi", o.memory)
			}
			if f := c.Flag("maven-mirror"); f.Changed {
				o.mirror = new(f.Value.String())
				if err := connector.CheckMirror(*o.mirror); err != nil {
					return fmt.Errorf("--maven-mirror: %w", err)
				}
			}
			d, err := open(c)
			if err != nil {
				return err
			}
			return d.up(c.Context(), o)
		},
	}
	c.Flags().IntVar(&o.clusters, "clusters", 0, "minimum number of clusters, each with an agent (default: unchanged, 2 at first)")
	c.Flags().StringSliceVar(&o.flink, "flink", nil, "Flink `version` to download; can be repeated (default "+defaultFlink+"); cached versions are always available")
	c.Flags().StringVar(&o.memory, "memory", "", "memory limit for all jobs of one cluster (default: unchanged, 8Gi at first)")
	c.Flags().StringSliceVar(&o.noRestart, "no-restart", nil, "`name` of a process (hub, kafka or a cluster) that is not restarted when it exits")
	c.Flags().BoolVar(&o.kafka, "kafka", false, "also run a Kafka broker, from now on; jobs reach it at $("+kafkaVariable+")")
	c.Flags().String("maven-mirror", "", "`URL` of the Maven repository for connectors and jars (default: unchanged, Maven Central at first)")
	c.Flags().BoolVar(&o.install, "install", false, "install a JDK and pip if they are missing (needs root and apt-get)")
	return c
}

func downCommand(open opener) *cobra.Command {
	var purge bool
	c := &cobra.Command{
		Use: "down", Short: "Stop everything; jobs continue with their state at the next up", Args: cobra.NoArgs,
		Example: "  waterwheel dev down\n  waterwheel dev down --purge",
		RunE: func(c *cobra.Command, _ []string) error {
			d, err := open(c)
			if err != nil {
				return err
			}
			return d.down(c.Context(), purge)
		},
	}
	c.Flags().BoolVar(&purge, "purge", false, "also delete all files, with the state of all jobs")
	return c
}

func statusCommand(open opener) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use: "status", Short: "Show processes, connections and each agent's jobs", Args: cobra.NoArgs,
		Example: "  waterwheel dev status",
		RunE: func(c *cobra.Command, _ []string) error {
			if format != "" && format != "json" {
				return fmt.Errorf("-o %s: must be json", format)
			}
			d, err := open(c)
			if err != nil {
				return err
			}
			s, err := d.status(c.Context())
			if err != nil {
				return err
			}
			if format == "json" {
				enc := json.NewEncoder(d.out)
				enc.SetIndent("", "  ")
				return enc.Encode(s)
			}
			return s.print(d.out, time.Now())
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "", "json (default: a table)")
	return c
}

func cutCommand(open opener) *cobra.Command {
	var reset bool
	c := &cobra.Command{
		Use: "cut CLUSTER", Short: "Cut the connection between an agent and the hub", Args: cobra.ExactArgs(1),
		Example: "  waterwheel dev cut dev-1\n  waterwheel dev heal dev-1",
		RunE: func(c *cobra.Command, args []string) error {
			state := relay.Cut
			if reset {
				state = relay.Reset
			}
			return setRelay(c, open, args[0], state)
		},
	}
	c.Flags().BoolVar(&reset, "reset", false, "close connections instead of letting them stall")
	return c
}

func healCommand(open opener) *cobra.Command {
	return &cobra.Command{
		Use: "heal CLUSTER", Short: "Restore the connection between an agent and the hub", Args: cobra.ExactArgs(1),
		Example: "  waterwheel dev heal dev-1",
		RunE:    func(c *cobra.Command, args []string) error { return setRelay(c, open, args[0], relay.Open) },
	}
}

func setRelay(c *cobra.Command, open opener, name string, state relay.State) error {
	d, err := open(c)
	if err != nil {
		return err
	}
	err = d.at.control(c.Context(), http.MethodPost, "/relay", relayRequest{Cluster: name, State: state}, nil)
	if errors.Is(err, errNoSupervisor) {
		return fmt.Errorf("%w: `%s` starts one", errNoSupervisor, d.at.command("up"))
	}
	if err == nil {
		fmt.Fprintf(d.out, "relay of %s is %s\n", name, state)
	}
	return err
}

func superviseCommand(open opener) *cobra.Command {
	return &cobra.Command{
		Use: "supervise", Short: "Keep hub and agents running (started by up)", Args: cobra.NoArgs, Hidden: true,
		RunE: func(c *cobra.Command, _ []string) error {
			d, err := open(c)
			if err != nil {
				return err
			}
			log, err := telemetry.NewLogger(os.Stderr, "text", "info")
			if err != nil {
				return err
			}
			ctx, stop := signal.NotifyContext(context.WithoutCancel(c.Context()), os.Interrupt, syscall.SIGTERM)
			defer stop()
			return supervise(ctx, d.at, d.bin, log)
		},
	}
}
