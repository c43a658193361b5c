package cli

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	reports "github.com/waterwheel-io/waterwheel/flink/report"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) cordonCmd(on bool) *cobra.Command {
	use, short, did := "cordon", "Keep new jobs away from a cluster; its jobs keep running", "cordoned"
	if !on {
		use, short, did = "uncordon", "Allow new jobs in a cluster again, and end its drain", "uncordoned"
	}
	return &cobra.Command{
		Use: use + " CLUSTER", Short: short, Args: args(1, 1),
		Example: "  waterwheel " + use + " eu-1",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("cluster", args[0])
			if err != nil {
				return err
			}
			if _, err = h.clusters.UpdateCluster(cmd.Context(), adminv1.UpdateClusterRequest_builder{Name: name, Cordoned: &on}.Build()); err != nil {
				return err
			}
			say(cmd, "cluster/%s %s", name, did)
			return nil
		}),
	}
}

func (a *app) drainCmd() *cobra.Command {
	var req adminv1.DrainClusterRequest_builder
	var wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "drain CLUSTER", Short: "Move all jobs of a cluster elsewhere, with their state", Args: args(1, 1),
		Long: `Move all jobs of a cluster elsewhere, with their state, and keep new ones away.

Jobs with spec.placement go to the best cluster that it allows. Jobs whose spec names the cluster need --to. Jobs with a higher
spec.priority go first. A job that cannot leave stays, and the plan says why. Run "waterwheel uncordon" to end the drain; jobs that
have moved stay where they are.`,
		Example: "  waterwheel drain eu-1 --dry-run\n  waterwheel drain eu-1 --to eu-2,eu-3 --at-once 5\n  waterwheel drain eu-1 --pause",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("cluster", args[0])
			if err != nil {
				return err
			}
			req.Name = name
			resp, err := h.clusters.DrainCluster(cmd.Context(), req.Build())
			switch {
			case err != nil:
				return err
			case req.Pause:
				say(cmd, "cluster/%s: no further jobs leave until `waterwheel drain %[1]s --resume`", name)
				return nil
			case req.Resume:
				say(cmd, "cluster/%s: the drain continues", name)
				return nil
			}
			if err := a.showPlan(cmd, resp.GetPlan(), fmt.Sprintf("Cluster %s has no jobs.", name)); err != nil || req.DryRun || !wait {
				return err
			}
			return h.followPlan(cmd, resp.GetPlan(), timeout)
		}),
	}
	cmd.Flags().StringSliceVar(&req.To, "to", nil, "clusters that the jobs may go to; default: those that spec.placement of each job allows")
	cmd.Flags().Int32Var(&req.AtOnce, "at-once", 1, "how many jobs move at the same time")
	cmd.Flags().BoolVar(&req.DryRun, "dry-run", false, "only show the plan")
	cmd.Flags().BoolVar(&req.Pause, "pause", false, "begin no further moves")
	cmd.Flags().BoolVar(&req.Resume, "resume", false, "continue after --pause")
	cmd.Flags().BoolVar(&wait, "wait", true, "wait until all jobs have left, and show each move")
	cmd.Flags().DurationVar(&timeout, "timeout", 2*time.Hour, "how long to wait; the drain goes on after that")
	return cmd
}

func (a *app) rebalanceCmd() *cobra.Command {
	var req adminv1.RebalanceClustersRequest_builder
	cmd := &cobra.Command{
		Use: "rebalance --dry-run | --at-most N", Short: "Move jobs from full clusters to emptier ones", Args: args(0, 0),
		Long: `Move jobs from full clusters to emptier ones, with their state. Only jobs with spec.placement move, and only where the memory in
use of two clusters differs by more than 10 %.`,
		Example: "  waterwheel rebalance --dry-run\n  waterwheel rebalance --at-most 5",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if !req.DryRun && !cmd.Flags().Changed("at-most") {
				return usagef("use --dry-run to see the plan, or --at-most N to move up to N jobs")
			}
			resp, err := h.clusters.RebalanceClusters(cmd.Context(), req.Build())
			if err != nil {
				return err
			}
			if err := a.showPlan(cmd, resp.GetPlan(), "Nothing to do: no move is worth its outage."); err != nil || req.DryRun {
				return err
			}
			return h.followPlan(cmd, resp.GetPlan(), time.Hour)
		}),
	}
	cmd.Flags().BoolVar(&req.DryRun, "dry-run", false, "only show which jobs would move")
	cmd.Flags().Int32Var(&req.AtMost, "at-most", 0, "how many jobs may move, 1 to 100")
	return cmd
}

func (a *app) showPlan(cmd *cobra.Command, plan []*adminv1.PlannedMove, none string) error {
	if len(plan) == 0 {
		say(cmd, "%s", none)
		return nil
	}
	return plannedTable(plan).write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
}

// mostAtOnce is how many jobs of a plan are looked at together. A hub moves at most so many at the same time.
const mostAtOnce = 50

// isPlanned reports whether a job's last move is that of a plan. A failover that the plan has corrected began earlier.
func isPlanned(m *flinkv1.Move, p *adminv1.PlannedMove, since time.Time) bool {
	hasItsWay := m.GetFrom() == p.GetFrom() && m.GetTo() == p.GetTo()
	isCorrected := hasItsWay && m.GetFailover() && m.GetPhase() != string(move.Failed)
	return isCorrected || !m.GetBeganAt().AsTime().Before(since)
}

// followPlan says of each job of a plan when it has moved, until all have.
func (h *hub) followPlan(cmd *cobra.Command, plan []*adminv1.PlannedMove, timeout time.Duration) error {
	goes := slices.DeleteFunc(slices.Clone(plan), func(p *adminv1.PlannedMove) bool { return p.GetTo() == "" })
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	began := time.Now().Add(-time.Minute) // clocks differ
	left, moved, stay := slices.Clone(goes), 0, len(plan)-len(goes)
	waits := map[*adminv1.PlannedMove]string{}
	look := func() (bool, error) {
		var still []*adminv1.PlannedMove
		for i, p := range left {
			if i == mostAtOnce { // those after them wait for these
				still = append(still, left[i:]...)
				break
			}
			at := *h
			at.tenant = p.GetTenant()
			j, err := at.job(ctx, p.GetName())
			m := j.GetStatus().GetMove()
			switch {
			case notFound(err):
			case err != nil && passing(err), err == nil && (!isPlanned(m, p, began) || !arrived(j)):
				still = append(still, p)
				if why := inBlocks(j); summaryOf(j).GetReason() == reports.MoveBlocked && waits[p] != why {
					waits[p] = why
					cmd.PrintErrf("job/%s: %s\n", p.GetName(), why)
				}
			case err != nil:
				return false, err
			case m.GetPhase() == string(move.Failed):
				stay++
				say(cmd, "job/%s stays in %s: %s", p.GetName(), m.GetFrom(), oneLine(m.GetMessage()))
			case j.GetSpec().GetState() == flink.StateSuspended:
				moved++
				say(cmd, "job/%s is suspended in %s (%d of %d)", p.GetName(), m.GetTo(), moved, len(goes))
			default:
				moved++
				say(cmd, "job/%s runs in %s%s (%d of %d)", p.GetName(), m.GetTo(), downFor(m), moved, len(goes))
			}
		}
		left = still
		return len(left) == 0, nil
	}
	done, err := look()
	if !done && err == nil {
		err = poll(ctx, look)
	}
	switch {
	case err != nil && ctx.Err() != nil && cmd.Context().Err() == nil:
		return exitf(ExitTimeout, "timed out after %s: %d of %d jobs have not arrived yet; see waterwheel get moves", timeout, len(left), len(goes))
	case err != nil:
		return err
	case stay > 0:
		return exitf(ExitError, "%d of %d jobs stay where they are", stay, len(plan))
	}
	return nil
}

// arrived reports whether it is certain where a job stays.
func arrived(j *flinkv1.Job) bool {
	switch move.Phase(j.GetStatus().GetMove().GetPhase()) {
	case move.Moved, move.Failed, move.Tidying:
		return true
	case move.Preparing, move.Releasing, move.Starting, move.Returning, move.Undoing:
	}
	return false
}

// downFor says for how long a job did not work, and what it does again.
func downFor(m *flinkv1.Move) string {
	text := ""
	if d := downtime(m, "at most "); d != "" {
		text = "; it was down for " + d
	}
	if m.HasSnapshotAt() && m.HasOutage() {
		down := m.GetSince().AsTime().Add(-m.GetOutage().AsDuration())
		if again := down.Sub(m.GetSnapshotAt().AsTime()); again > 0 {
			text += fmt.Sprintf(" and repeats at least %s of work", again.Round(100*time.Millisecond))
		}
	}
	return text
}
