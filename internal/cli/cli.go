package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/build"
)

// app is what the verbs share.
type app struct {
	version string // of this build
	os      string // as Go names it
	now     func() time.Time
	dial    func(contextName string) (*hub, error)
	colour  func(io.Writer) bool

	attended func(io.Reader) bool // a person can answer a question; nil: nobody can

	context string // flag
	tenant  string // flag
}

// New is the waterwheel command, with the verbs of other rooms added.
func New(version string, extra ...*cobra.Command) *cobra.Command {
	a := &app{version: version, os: runtime.GOOS, now: time.Now, colour: terminal, attended: atTerminal}
	var root *cobra.Command
	a.dial = func(name string) (*hub, error) {
		cfg, err := loadConfig()
		if err != nil {
			return nil, err
		}
		c, err := cfg.chosen(name)
		if err != nil {
			return nil, err
		}
		h, err := dial(cfg, c, a.now())
		if err == nil {
			h.warning.to = root.ErrOrStderr()
		}
		return h, err
	}
	root = newRoot(a, extra...)
	return root
}

// Main runs the command with arguments and returns the exit code of the process.
func Main(ctx context.Context, version string, args []string, extra ...*cobra.Command) int {
	return execute(ctx, New(version, extra...), args)
}

func execute(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	return report(root.ErrOrStderr(), root.ExecuteContext(ctx))
}

func newRoot(a *app, extra ...*cobra.Command) *cobra.Command {
	root := a.commands(extra...)
	a.completes(root)
	return root
}

// commands is the tree of commands without completions, which cobra keeps until the process ends.
func (a *app) commands(extra ...*cobra.Command) *cobra.Command {
	root := group("waterwheel", "Run Apache Flink jobs in your customers' clusters",
		"  waterwheel apply -f job.yaml --wait\n  waterwheel get jobs\n  waterwheel why clicks")
	root.SilenceErrors, root.SilenceUsage = true, true
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if words := cmd.Flags().Args(); cmd.HasSubCommands() && len(words) > 0 {
			return unknownCommand(cmd, words[0]) // its flags are unknown because it is
		}
		return usagef("%s (see %s --help)", err, cmd.CommandPath())
	})
	root.PersistentFlags().StringVar(&a.context, "context", "", "context to use instead of the current one")
	root.PersistentFlags().StringVar(&a.tenant, "tenant", "", "tenant to use instead of the context's")
	root.AddCommand(a.applyCmd(), a.diffCmd(), a.convertCmd(), a.importJobCmd(), a.getCmd(), a.describeCmd(), a.whyCmd(), a.topCmd(), a.waitCmd(), a.restartCmd(), a.historyCmd(),
		a.allowChangeCmd(), a.seekCmd(), a.withdrawCmd(), a.acknowledgeCmd(),
		a.auditCmd(), a.rollbackCmd(), a.decisionsCmd(), a.snapshotCmd(), a.moveCmd(), a.explainCmd(), a.cordonCmd(true), a.cordonCmd(false), a.drainCmd(), a.rebalanceCmd(),
		a.failoverCmd(), a.drCmd(), a.deleteCmd(), a.clusterCmd(), a.tenantCmd(), a.adminCmd(), a.backupCmd(), a.recoverCmd(), configCmd(a), schemaCmd(), completionCmd())
	root.AddCommand(a.loginCmd(), a.logoutCmd(), a.whoamiCmd(), a.tokenCmd(), a.consoleCmd())
	root.AddCommand(a.rootCmd(), a.roleCmd(), a.rolloutCmd(), a.secretCmd(), a.undeleteCmd())
	root.AddCommand(a.editCmd(), a.stateCmd(suspension), a.stateCmd(resumption))
	root.AddCommand(a.tryCmd(), a.discoverCmd(), a.logsCmd(), a.uiCmd(), a.webhookCmd())
	build.AddFlag(root, a.version)
	extra = append(extra, build.Command("waterwheel", a.version))
	for _, c := range extra {
		adopt(c)
	}
	root.AddCommand(extra...)
	groupCommands(root)
	return root
}

// adopt has a command of another room, and those below it, treat a wrong command line as the ones here do.
func adopt(c *cobra.Command) {
	if check := c.Args; check != nil {
		c.Args = func(cmd *cobra.Command, args []string) error {
			if check(cmd, args) != nil {
				return usagef("usage: %s", cmd.UseLine())
			}
			return nil
		}
	}
	if c.HasSubCommands() {
		c.Args, c.RunE = cobra.ArbitraryArgs, helpOrUnknown
	}
	for _, sub := range c.Commands() {
		adopt(sub)
	}
}

// group is a command that only holds others: alone it helps, a wrong word is named.
func group(use, short, example string, sub ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Example: example, Args: cobra.ArbitraryArgs, RunE: helpOrUnknown}
	c.AddCommand(sub...)
	return c
}

func helpOrUnknown(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return cmd.Help()
	}
	return unknownCommand(cmd, args[0])
}

func unknownCommand(cmd *cobra.Command, word string) error {
	var names []string
	for _, s := range cmd.Commands() {
		names = append(names, s.Name())
	}
	return usagef("%s has no command %q%s: see %[1]s --help", cmd.CommandPath(), word, flink.Meant(word, names))
}

// args takes between low and high arguments and says how the command is used when there are others.
func args(low, high int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < low || len(args) > high {
			return usagef("usage: %s", cmd.UseLine())
		}
		return nil
	}
}

// hub is the hub of the chosen context, with the chosen tenant.
func (a *app) hub() (*hub, error) {
	h, err := a.dial(a.context)
	if err != nil {
		return nil, err
	}
	if a.tenant != "" {
		h.tenant = a.tenant
	}
	return h, nil
}

// run makes a verb of a func that calls the hub.
func (a *app) run(do func(cmd *cobra.Command, h *hub, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		h, err := a.hub()
		if err != nil {
			return err
		}
		return reworded(h.explain(cmd.Context(), do(cmd, h, args)), a.scoped)
	}
}

// jobName reads NAME or job/NAME.
func jobName(arg string) (string, error) { return named("job", arg) }

func named(kind, arg string) (string, error) {
	before, name, slash := strings.Cut(arg, "/")
	if !slash {
		before, name = kind, arg
	}
	if before != kind && before != kind+"s" || name == "" {
		return "", usagef("%q is not the name of a %s: use NAME or %[2]s/NAME", arg, kind)
	}
	return name, nil
}

func say(cmd *cobra.Command, format string, args ...any) {
	fmt.Fprintln(cmd.OutOrStdout(), asText(fmt.Sprintf(format, args...)))
}

// terminal reports whether colour may be written.
func terminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok || !showsColour(runtime.GOOS, os.Getenv) {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
