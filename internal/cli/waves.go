package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	waves "github.com/waterwheel-io/waterwheel/flink/rollout"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// shownOfAState is how many jobs of one state a rollout lists without -o wide. Failed and skipped ones are all listed.
const shownOfAState = 20

// rolloutView is the flags that all commands of rollout have.
type rolloutView struct {
	*app
	selection

	form output
	wait bool
}

func (a *app) rolloutCmd() *cobra.Command {
	v := &rolloutView{app: a}
	return group("rollout", "Restart many jobs in waves, as after a new image",
		"  waterwheel rollout restart --outdated --yes\n  waterwheel rollout status --wait",
		v.restartCmd(), v.statusCmd(),
		v.steerCmd("pause", "Pause a rollout: it begins no further restarts"),
		v.steerCmd("resume", "Continue a rollout after a pause or a failure; a failed job is tried again"),
		v.steerCmd("abort", "End the rollout; restarts that have begun continue"))
}

// command completes a command of rollout. call asks the hub for a rollout, which is then shown.
func (v *rolloutView) command(cmd *cobra.Command, call func(*hub, []string) (*adminv1.Rollout, error)) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cmp.Or(v.form.check(), v.check(cmd)); err != nil {
			return err
		}
		return v.run(func(cmd *cobra.Command, h *hub, args []string) error {
			r, err := call(h, args)
			if err != nil {
				return h.tooOld(err, "rollouts")
			}
			return v.finish(cmd, h, r)
		})(cmd, args)
	}
	cmd.Flags().BoolVarP(&v.allTenants, "all-tenants", "A", false, "the hub's rollout, for jobs of all tenants")
	cmd.Flags().StringVarP((*string)(&v.form), "output", "o", "", "wide, json or yaml")
	cmd.Flags().BoolVarP(&v.wait, "wait", "w", false, "follow the rollout to its end; exit with 1 if it halts or is aborted")
	return cmd
}

func (v *rolloutView) restartCmd() *cobra.Command {
	var req adminv1.StartRolloutRequest_builder
	var all, yes bool
	cmd := &cobra.Command{
		Use: "restart [-l LABELS] [--outdated]", Short: "Show the plan of a rollout; with --yes, begin it", Args: args(0, 0),
		Long: `Restart jobs in three waves: one job, a tenth of them, the rest. Jobs of a low priority go first.

Each job gets its cluster's present image, launcher and settings, and its state as after an edit. A wave ends when its jobs have
settled. The first job that fails is rolled back, and halts the rollout. The hub carries it out, so you need not wait.`,
		Example: "  waterwheel rollout restart -l team=ads --outdated\n  waterwheel rollout restart -A --outdated --yes --wait",
	}
	v.labelFlag(cmd, "only jobs")
	v.imageFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&v.cluster, "cluster", "", "only jobs of this cluster")
	f.BoolVar(&all, "all", false, "every job")
	f.Int32Var(&req.AtOnce, "at-once", 3, "how many jobs of one cluster restart at the same time")
	f.BoolVarP(&yes, "yes", "y", false, "begin the rollout")
	f.BoolVar(&req.DryRun, "dry-run", false, "only show the plan, and exit with 0")
	return v.command(cmd, func(h *hub, _ []string) (*adminv1.Rollout, error) {
		if !all && !v.outdated && v.labels+v.cluster+v.image == "" {
			return nil, usagef("choose the jobs with -l, --outdated, --image, --cluster or --all")
		}
		needsYes := !yes && !req.DryRun
		req.Tenant, req.Filter, req.Cluster, req.DryRun = v.selection.tenant(h), v.filter(), v.cluster, req.DryRun || !yes
		resp, err := h.rollouts.StartRollout(cmd.Context(), req.Build())
		if r := resp.GetRollout(); needsYes && countIn(r, waves.Waiting) > 0 {
			return nil, cmp.Or(v.show(cmd, r), usagef("nothing was changed: add --yes to begin this rollout"))
		}
		return resp.GetRollout(), err
	})
}

func (v *rolloutView) statusCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "status [NUMBER]", Short: "Show the newest rollout, or an earlier one", Args: args(0, 1),
		Example: "  waterwheel rollout status --wait\n  waterwheel rollout status 3 -o wide",
	}
	return v.command(cmd, func(h *hub, args []string) (*adminv1.Rollout, error) {
		number, err := strconv.ParseInt(append(args, "0")[0], 10, 32)
		if err != nil {
			return nil, usagef("%q: must be the number of a rollout", args[0])
		}
		resp, err := h.rollouts.GetRollout(cmd.Context(), adminv1.GetRolloutRequest_builder{Tenant: v.selection.tenant(h), Number: int32(number)}.Build())
		switch {
		case err != nil || resp.HasRollout():
			return resp.GetRollout(), err
		case v.allTenants:
			return nil, exitf(ExitNotFound, "there was no rollout for all tenants")
		}
		return nil, exitf(ExitNotFound, "tenant %s had no rollout; -A shows one for all tenants", h.tenant)
	})
}

func (v *rolloutView) steerCmd(action, short string) *cobra.Command {
	var skip bool
	cmd := &cobra.Command{
		Use: action, Short: short, Args: args(0, 0),
		Example: "  waterwheel rollout " + action + " --tenant acme\n  waterwheel rollout " + action + " -A",
	}
	if action == "resume" {
		cmd.Flags().BoolVar(&skip, "skip-failed", false, "do not try the failed jobs again")
	}
	return v.command(cmd, func(h *hub, _ []string) (*adminv1.Rollout, error) {
		resp, err := h.rollouts.SteerRollout(cmd.Context(), adminv1.SteerRolloutRequest_builder{Tenant: v.selection.tenant(h), Action: action, SkipFailed: skip}.Build())
		return resp.GetRollout(), err
	})
}

// finish shows a rollout, after its end if the flags say so. A hub that is away for a while does not end the wait.
func (v *rolloutView) finish(cmd *cobra.Command, h *hub, r *adminv1.Rollout) error {
	if !v.wait || r.GetNumber() == 0 {
		return v.show(cmd, r)
	}
	said := ""
	err := poll(cmd.Context(), func() (bool, error) {
		resp, err := h.rollouts.GetRollout(cmd.Context(), adminv1.GetRolloutRequest_builder{Tenant: r.GetTenant(), Number: r.GetNumber()}.Build())
		now := "The hub does not answer; the rollout goes on when it is back"
		if err == nil {
			r = resp.GetRollout()
			now = progressOf(r)
		} else if !passing(err) {
			return false, err
		}
		if now != said {
			said = now
			cmd.PrintErrln(v.now().Format("15:04:05") + "  " + now)
		}
		return !slices.Contains([]waves.State{waves.Running, waves.Paused}, waves.State(r.GetState())), nil
	})
	if err = cmp.Or(err, v.show(cmd, r)); err == nil && r.GetState() != string(waves.Finished) {
		return &exitError{code: ExitError}
	}
	return err
}

func countIn(r *adminv1.Rollout, state waves.State) (n int) {
	for _, j := range r.GetJobs() {
		if j.GetState() == string(state) {
			n++
		}
	}
	return n
}

func progressOf(r *adminv1.Rollout) string {
	var parts []string
	for _, state := range []waves.State{waves.Settled, waves.Restarting, waves.Waiting, waves.Failed, waves.Skipped} {
		if n := countIn(r, state); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, strings.ToLower(string(state))))
		}
	}
	return fmt.Sprintf("Rollout %d is %s: %s", r.GetNumber(), strings.ToLower(r.GetState()), strings.Join(parts, ", "))
}

func (v *rolloutView) show(cmd *cobra.Command, r *adminv1.Rollout) error {
	if v.form == asJSON || v.form == asYAML {
		return v.form.one(cmd.OutOrStdout(), r)
	}
	switch n := countIn(r, waves.Waiting); {
	case len(r.GetJobs()) == 0:
		say(cmd, "There are no %s.", oneLine(r.GetChosen()))
		return nil
	case r.GetNumber() == 0:
		say(cmd, "%d of %d %s would restart, at most %d at once in a cluster.\n", n, len(r.GetJobs()), oneLine(r.GetChosen()), r.GetAtOnce())
	default:
		say(cmd, "%s.\nIt restarts %s, and %s began it %s ago.\n", progressOf(r), oneLine(r.GetChosen()), caller(r.GetBy()), age(v.now(), r.GetBeganAt()))
	}
	t, hidden := v.jobsOf(r)
	if err := t.write(cmd.OutOrStdout(), v.colour(cmd.OutOrStdout())); err != nil {
		return err
	}
	if hidden > 0 {
		say(cmd, "-o wide lists %d more.", hidden)
	}
	scope := " -A"
	if r.GetTenant() != "" {
		scope = " --tenant " + oneLine(r.GetTenant())
	}
	if r.GetState() == string(waves.Halted) {
		say(cmd, "\nThe failed job is rolled back. When the cause is gone: `waterwheel rollout resume%s`\nTo end the rollout: `waterwheel rollout abort%[1]s`", scope)
	}
	return nil
}

func (v *rolloutView) jobsOf(r *adminv1.Rollout) (t *table, hidden int) {
	t, listed := newTable("WAVE", "JOB", "CLUSTER", "STATE", "NEW-IMAGE", "MESSAGE"), map[waves.State]int{}
	for _, j := range r.GetJobs() {
		state, name, wave := waves.State(j.GetState()), j.GetName(), plain("")
		if listed[state]++; listed[state] > shownOfAState && v.form != asWide && (state == waves.Settled || state == waves.Waiting) {
			hidden++
			continue
		}
		if r.GetTenant() == "" {
			name = j.GetTenant() + "/" + name
		}
		if j.GetWave() > 0 {
			wave = number(j.GetWave())
		}
		shown := cell{text: j.GetState()}
		switch state { //nolint:exhaustive // the others have no colour
		case waves.Settled:
			shown.colour = green
		case waves.Skipped:
			shown.colour = yellow
		case waves.Failed:
			shown.colour = red
		}
		t.add(wave, plain(name), plain(j.GetCluster()), shown, plain(j.GetImage()), plain(j.GetWhy()))
	}
	return t, hidden
}
