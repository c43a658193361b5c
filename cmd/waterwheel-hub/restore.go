package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// maxKeys bounds the file that `keys import` reads, in bytes.
const maxKeys = 1 << 20

const afterRestore = `
Start the hub. Agents reconnect without a token and return the newest version of each job.
Then run ` + "`waterwheel recover`" + ` to see what is still open. Drains are paused, and unused join tokens no longer work.
Earlier versions of jobs, their moves, and the audit log end with the backup.
`

// withDir adds the flag --dir, and calls run with it as an absolute path.
func withDir(c *cobra.Command, run func(c *cobra.Command, dir string, args []string) error) *cobra.Command {
	dir := c.Flags().String("dir", "", "directory of the hub")
	c.MarkFlagRequired("dir") //nolint:errcheck // the flag stands above
	c.RunE = func(c *cobra.Command, args []string) error {
		abs, err := filepath.Abs(*dir)
		if err != nil {
			return err
		}

		return run(c, abs, args)
	}

	return c
}

// input opens a file, or standard input for "-".
func input(c *cobra.Command, name string) (io.ReadCloser, error) {
	if name == "-" {
		return io.NopCloser(c.InOrStdin()), nil
	}

	return os.Open(name)
}

func restoreCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "restore FILE|DIRECTORY|-", Short: "Replace a stopped hub's database by a backup, or by the newest one in a directory", Args: cobra.ExactArgs(1),
		Example: "  waterwheel-hub restore hub.backup --dir /var/lib/waterwheel",
	}
	dir := c.Flags().String("dir", "", "directory of the hub")
	file := c.Flags().String("config", "", "the hub's configuration file, in place of --dir; needed for a hub on PostgreSQL")
	c.MarkFlagsOneRequired("dir", "config")
	c.MarkFlagsMutuallyExclusive("dir", "config")
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		var cfg hub.Config
		if *file != "" {
			cfg, err = hub.LoadConfig(*file)
		} else if cfg.Dir, err = filepath.Abs(*dir); err == nil {
			err = checkNoDatabase(cfg.Dir)
		}
		if err != nil {
			return err
		}

		return restore(c, cfg, args[0])
	}

	return c
}

// checkNoDatabase refuses to restore into a directory whose hub would not look there.
func checkNoDatabase(dir string) error {
	file := filepath.Join(dir, hub.ConfigFile)
	if cfg, err := hub.LoadConfig(file); err == nil && cfg.Database.URLFile != "" {
		return fmt.Errorf("%s names a database: to restore into it, use --config in place of --dir. To restore into the directory, remove `database` from that file", file)
	}

	return nil
}

func restore(c *cobra.Command, cfg hub.Config, name string) error {
	out := c.OutOrStdout()
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		if name, err = hub.NewestBackup(cfg.Dir, name); err != nil {
			return err
		}
		fmt.Fprintf(out, "The newest backup is %s.\n", name)
	}
	from, err := input(c, name)
	if err != nil {
		return err
	}
	defer from.Close()
	fmt.Fprintln(out, "Copying and checking the backup.")
	var info store.BackupInfo
	if cfg.Database.URLFile != "" {
		info, err = hub.RestoreDatabase(c.Context(), cfg, from)
	} else {
		info, err = hub.Restore(c.Context(), cfg.Dir, from)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "Restored revision %d, written at %s. Jobs: %d, clusters: %d.\n",
		info.Revision, info.LastWrite.UTC().Format(time.RFC3339), info.Jobs, info.Clusters)
	if info.PreviousDir != "" {
		fmt.Fprintf(out, "The previous database is kept in %s.\n", info.PreviousDir)
	}
	fmt.Fprint(out, afterRestore)
	fmt.Fprintf(out, "\n%s\nLost for good, if it happened after the backup:\n", info.Loss.Message())
	for _, change := range info.Loss.ToRepeat() {
		fmt.Fprintf(out, "  - %s\n", change)
	}

	return nil
}

func keysCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "keys", Short: "Save the hub's keys, or put them back before a restore", Args: cobra.NoArgs,
		Example: "  (umask 077; waterwheel-hub keys export --dir /var/lib/waterwheel > hub.keys)",
	}
	c.AddCommand(withDir(&cobra.Command{
		Use: "export", Short: "Print the hub's private keys and its configuration. Whoever has them can act as the hub", Args: cobra.NoArgs,
		Example: "  (umask 077; waterwheel-hub keys export --dir /var/lib/waterwheel > hub.keys)",
	}, exportKeys), withDir(&cobra.Command{
		Use: "import FILE|-", Short: "Put exported keys into an empty directory", Args: cobra.ExactArgs(1),
		Example: "  waterwheel-hub keys import hub.keys --dir /var/lib/waterwheel",
	}, importKeys), createKeysCommand())

	return c
}

func exportKeys(c *cobra.Command, dir string, _ []string) error {
	text, err := hub.ExportKeys(dir)
	if err == nil {
		_, err = c.OutOrStdout().Write(text)
	}

	return err
}

func importKeys(c *cobra.Command, dir string, args []string) error {
	from, err := input(c, args[0])
	if err != nil {
		return err
	}
	defer from.Close()
	text, err := io.ReadAll(io.LimitReader(from, maxKeys))
	if err != nil {
		return err
	}
	changed, err := hub.ImportKeys(dir, text)
	if err != nil {
		return err
	}
	done := "Imported the keys into " + dir
	if !changed {
		done = dir + " already has these keys"
	}
	fmt.Fprintf(c.OutOrStdout(), "%s. Next, unless the hub is on PostgreSQL:\n  %s\n", done, shell.Line("waterwheel-hub", "restore", "FILE", "--dir", dir))

	return nil
}

// idleCommand keeps a container alive whose image has no other program for that.
func idleCommand() *cobra.Command {
	return &cobra.Command{
		Use: "idle", Short: "Do nothing until SIGTERM, so that `kubectl exec` can restore the hub in its pod", Args: cobra.NoArgs,
		Example: "  waterwheel-hub idle    # the chart runs this with restoreMode=true",
		Run: func(c *cobra.Command, _ []string) {
			fmt.Fprintln(c.OutOrStdout(), "The hub is not running. Restore it with `kubectl exec`, then set restoreMode=false (docs/operations/backup.md).")
			<-c.Context().Done()
		},
	}
}
