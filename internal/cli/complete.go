package cli

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/shell"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// completeLimit is how long a shell waits for names from the hub.
const completeLimit = time.Second

// completionCmd prints the scripts by which shells complete commands. They call the hidden command __complete.
func completionCmd() *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell"}
	return &cobra.Command{
		Use: "completion " + strings.Join(shells, "|"), Short: "Print the script that completes commands and names in your shell", Args: args(1, 1),
		Long: `Print the script that completes commands and names in your shell. Names of jobs, clusters and tenants come from the hub.
If it does not answer within a second, there are none.

bash needs the package bash-completion, and zsh needs "autoload -U compinit; compinit" before this line.`,
		Example: `  echo 'source <(waterwheel completion bash)' >> ~/.bashrc
  echo 'source <(waterwheel completion zsh)' >> ~/.zshrc
  waterwheel completion fish > ~/.config/fish/completions/waterwheel.fish
  waterwheel completion powershell | Out-String | Invoke-Expression    # in $PROFILE`,
		RunE: func(cmd *cobra.Command, args []string) error {
			root, out := cmd.Root(), cmd.OutOrStdout()
			switch args[0] {
			case "bash":
				return root.GenBashCompletionV2(out, true)
			case "zsh":
				return root.GenZshCompletion(out)
			case "fish":
				return root.GenFishCompletion(out, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(out)
			}
			return usagef("%q is not supported: use %s%s", args[0], strings.Join(shells, ", "), flink.Meant(args[0], shells))
		},
	}
}

// names lists what a word can be. args are the words before it.
type names func(ctx context.Context, h *hub, args []string) ([]cobra.Completion, error)

// completes has a command, and all below it, complete their arguments and flags.
func (a *app) completes(cmd *cobra.Command) {
	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = a.arguments(cmd)
	}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if complete := a.flag(f); complete != nil {
			_ = cmd.RegisterFlagCompletionFunc(f.Name, complete) // it fails only for an unknown flag
		}
	})
	for _, sub := range cmd.Commands() {
		a.completes(sub)
	}
}

// arguments completes what the usage of a command names, such as JOB in "why JOB".
func (a *app) arguments(cmd *cobra.Command) cobra.CompletionFunc {
	usage := strings.Fields(cmd.Use)[1:]
	if end := slices.IndexFunc(usage, func(word string) bool { return strings.HasPrefix(strings.TrimPrefix(word, "["), "-") }); end >= 0 {
		usage = usage[:end]
	}
	return func(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		at := len(args)
		if last := len(usage) - 1; last >= 0 && at > last && strings.HasSuffix(usage[last], "...") {
			at = last
		}
		if at >= len(usage) {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		switch word := strings.Trim(usage[at], "[].…"); {
		case strings.HasPrefix(word, "FILE"):
			return nil, cobra.ShellCompDirectiveDefault
		case word == "FIELD":
			return fieldNames(begun), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		case word == "NAME" && cmd.Parent().Name() == "config":
			return contextNames(cmd, args, begun)
		case word == "NAME":
			return a.live(namesOf(cmd, args))(cmd, args, begun)
		case word == strings.ToUpper(word):
			return a.live(placeholders[word])(cmd, args, begun)
		case strings.HasSuffix(word, "/NAME"):
			return a.live(jobNames)(cmd, args, orElse(begun, "job/"))
		default:
			choices := strings.Split(word, "|")
			if kind, _, slash := strings.Cut(begun, "/"); slash && slices.Contains([]string{"get", "describe", "delete"}, cmd.Name()) {
				return a.live(kinded[strings.TrimSuffix(kind, "s")])(cmd, nil, begun)
			}
			return choices, cobra.ShellCompDirectiveNoFileComp
		}
	}
}

var (
	placeholders = map[string]names{"JOB": jobNames, "CLUSTER": clusterNames, "SNAPSHOT": snapshotNames, "NUMBER": decisionNumbers, "REQUEST": requestIDs}
	kinded       = map[string]names{"job": jobNames, "move": jobNames, "cluster": clusterNames, "tenant": tenantNames, "webhook": webhookNames}
)

// namesOf are the names for NAME: of the kind before it, or of what the group of the command manages. New names are nobody's.
func namesOf(cmd *cobra.Command, args []string) names {
	switch {
	case len(args) > 0:
		return kinded[strings.TrimSuffix(args[0], "s")]
	case cmd.Name() == "create" || cmd.Name() == "invite":
		return nil
	}
	return kinded[cmd.Parent().Name()]
}

// flag completes the value of a flag; nil: with names of files.
func (a *app) flag(f *pflag.Flag) cobra.CompletionFunc {
	switch {
	case f.Name == "context":
		return contextNames
	case f.Name == "tenant", strings.HasPrefix(f.Usage, "tenants "):
		return a.live(tenantNames)
	case f.Name == "cluster", f.Name == "to" && strings.HasPrefix(f.Usage, "cluster"):
		return a.live(clusterNames)
	case f.Name == "from" && strings.Contains(f.Usage, "savepoint"):
		return a.live(snapshotPaths)
	case f.Name == "role":
		return choice(access.Roles()...)
	case f.Name == "policy":
		return choice(string(flink.DeleteSavepoint), string(flink.DeleteCancel), string(flink.DeleteOrphan))
	case f.Name == "output":
		return choice(strings.Fields(strings.NewReplacer(",", "", " or ", " ").Replace(f.Usage))...)
	}
	return nil
}

func choice(values ...string) cobra.CompletionFunc {
	return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
}

// live completes with names that it gets now. It says nothing if that fails or takes too long.
func (a *app) live(get names) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const only = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
		if get == nil {
			return nil, only
		}
		h, err := a.hub()
		if err != nil {
			return nil, only
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), completeLimit)
		defer cancel()
		found, err := get(ctx, h, args)
		if err != nil {
			return nil, only
		}
		prefix := ""
		if kind, _, slash := strings.Cut(begun, "/"); slash && kinded[strings.TrimSuffix(kind, "s")] != nil {
			prefix = kind + "/"
		}
		var out []cobra.Completion
		for _, name := range found {
			if name = prefix + name; strings.HasPrefix(name, begun) {
				out = append(out, name)
			}
		}
		return out, only
	}
}

// described is a name with what a shell shows beside it.
func described(name, about string) cobra.Completion {
	return cobra.CompletionWithDesc(name, oneLine(about))
}

func contextNames(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var out []cobra.Completion
	if cfg, err := loadConfig(); err == nil {
		for _, c := range cfg.Contexts {
			out = append(out, described(c.Name, c.Hub))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

func jobNames(ctx context.Context, h *hub, _ []string) ([]cobra.Completion, error) {
	jobs, err := h.allJobs(ctx, "")
	var out []cobra.Completion
	for _, j := range jobs {
		out = append(out, described(j.GetMetadata().GetName(), j.GetStatus().GetState()))
	}
	return out, err
}

func clusterNames(ctx context.Context, h *hub, _ []string) ([]cobra.Completion, error) {
	resp, err := h.clusters.ListClusters(ctx, new(adminv1.ListClustersRequest))
	var out []cobra.Completion
	for _, c := range resp.GetItems() {
		out = append(out, described(c.GetName(), c.GetState()))
	}
	return out, err
}

func tenantNames(ctx context.Context, h *hub, _ []string) ([]cobra.Completion, error) {
	resp, err := h.tenants.ListTenants(ctx, new(adminv1.ListTenantsRequest))
	var out []cobra.Completion
	for _, t := range resp.GetItems() {
		out = append(out, t.GetName())
	}
	return out, err
}

// snapshotNames are those of the job that is the first argument, without those that were named already.
func snapshotNames(ctx context.Context, h *hub, args []string) ([]cobra.Completion, error) {
	return storedSnapshots(ctx, h, args, func(name, _ string) string {
		if !flink.IsStoredName(name) || slices.Contains(args[1:], name) {
			return ""
		}
		return name
	})
}

// snapshotPaths are what the job that is the first argument can start from. Agents name them, so only plain words are offered.
func snapshotPaths(ctx context.Context, h *hub, args []string) ([]cobra.Completion, error) {
	return storedSnapshots(ctx, h, args, func(_, path string) string {
		if path != oneLine(path) || path != shell.Word(path) {
			return ""
		}
		return path
	})
}

func storedSnapshots(ctx context.Context, h *hub, args []string, word func(name, path string) string) ([]cobra.Completion, error) {
	if len(args) == 0 {
		return nil, nil
	}
	name, err := jobName(args[0])
	if err != nil {
		return nil, err
	}
	have, err := h.snapshots(ctx, name)
	var out []cobra.Completion
	for _, s := range have.GetItems() {
		if w := word(s.GetName(), s.GetPath()); w != "" {
			out = append(out, described(w, fmt.Sprintf("%s of %s", s.GetKind(), s.GetCompletedAt().AsTime().Format(time.DateTime))))
		}
	}
	return out, err
}

// decisionNumbers are those of the job that is the first argument, newest first.
func decisionNumbers(ctx context.Context, h *hub, args []string) ([]cobra.Completion, error) {
	if len(args) == 0 {
		return nil, nil
	}
	name, err := jobName(args[0])
	if err != nil {
		return nil, err
	}
	j, err := h.job(ctx, name)
	var out []cobra.Completion
	for _, d := range slices.Backward(j.GetStatus().GetDecisions()) {
		out = append(out, described(strconv.Itoa(int(d.GetId())), d.GetOutcome()+": "+d.GetSymptom()))
	}
	return out, err
}

// fieldNames are the paths that begin as a word does, up to the next point.
func fieldNames(begun string) []cobra.Completion {
	var out []cobra.Completion
	add := func(path string) {
		if rest, is := strings.CutPrefix(path, begun); is && !strings.Contains(rest, ".") {
			out = append(out, path)
		}
	}
	for i, k := range kinds {
		add(k.name)
		for _, f := range below(k.describe(guide())) {
			add(k.name + "." + f.Path)
			if i == 0 {
				add(f.Path)
			}
		}
	}
	return out
}
