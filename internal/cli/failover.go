package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) failoverCmd() *cobra.Command {
	var req adminv1.FailOverClusterRequest_builder
	var wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "failover CLUSTER --confirm-it-is-down", Short: "Start the jobs of a lost cluster elsewhere, from their newest snapshots", Args: args(1, 1),
		Long: `Start the jobs of a lost cluster elsewhere. Each continues from its newest complete snapshot in the state storage.

Without --confirm-it-is-down, only the plan is shown. It says for each job whether the state storage still shows signs of life,
and what can be written twice. To read these signs, Flink starts in the other cluster and stands by for 10 minutes.

If the cluster still works, a job with a fence stops there by itself. A job without one runs twice until the cluster reaches the hub
again. Jobs do not return by themselves.`,
		Example: "  waterwheel failover eu-1\n  waterwheel failover eu-1 --to eu-2 --confirm-it-is-down",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("cluster", args[0])
			if err != nil {
				return err
			}
			req.Name, req.DryRun = name, !req.ConfirmedDown
			plan, err := h.failOver(cmd, req.Build(), wait, timeout)
			if err != nil {
				return err
			}
			if err := a.showPlan(cmd, plan, fmt.Sprintf("Cluster %s has no jobs.", name)); err != nil {
				return err
			}
			for _, p := range plan {
				if req.DryRun && (p.GetTo() != "" || p.GetSign() != "") {
					say(cmd, "job/%s: %s", p.GetName(), oneLine(consequences(p)))
				}
			}
			switch {
			case req.DryRun && len(plan) > 0:
				return usagef("nothing was done: add --confirm-it-is-down if %s is down", name)
			case req.DryRun || !wait:
				return nil
			}
			return h.followPlan(cmd, plan, timeout)
		}),
	}
	cmd.Flags().StringSliceVar(&req.To, "to", nil, "clusters that the jobs may go to; default: those that spec.placement of each job allows")
	cmd.Flags().BoolVar(&req.ConfirmedDown, "confirm-it-is-down", false, "start the jobs elsewhere: you know that the cluster is down")
	cmd.Flags().BoolVar(&req.Witness, "witness", true, "for the plan, have another cluster read each job's signs of life")
	cmd.Flags().BoolVar(&wait, "wait", true, "wait until the jobs run, and show each of them; for the plan, wait for the signs")
	cmd.Flags().DurationVar(&timeout, "timeout", 30*time.Minute, "how long to wait; the hub goes on after that")
	return cmd
}

// signsWithin is how long a plan waits for signs of life.
const signsWithin = 2 * time.Minute

// failOver makes the call. It asks for a plan again while signs are about to come, and then takes the last one.
func (h *hub) failOver(cmd *cobra.Command, req *adminv1.FailOverClusterRequest, wait bool, timeout time.Duration) ([]*adminv1.PlannedMove, error) {
	resp, err := h.clusters.FailOverCluster(cmd.Context(), req)
	if err != nil || !wait || !req.GetDryRun() {
		return resp.GetPlan(), err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), min(timeout, signsWithin))
	defer cancel()
	plan, told := resp.GetPlan(), 0
	for {
		pending := len(slices.DeleteFunc(slices.Clone(plan), func(p *adminv1.PlannedMove) bool { return !p.GetSignPending() }))
		if pending == 0 {
			return plan, nil
		}
		if pending != told {
			cmd.PrintErrf("starting Flink in another cluster to read signs of life (%d of %d jobs left)\n", pending, len(plan))
			told = pending
		}
		select {
		case <-ctx.Done():
			return plan, cmd.Context().Err()
		case <-time.After(time.Second):
		}
		if resp, err := h.clusters.FailOverCluster(ctx, req); err == nil {
			plan = resp.GetPlan()
		} else if ctx.Err() == nil && !passing(err) {
			return nil, err
		}
	}
}

// consequences are what a plan says of a job in sentences. An older hub tells neither sign nor fence.
func consequences(p *adminv1.PlannedMove) string {
	effects := strings.Join(p.GetEffects(), " ")
	if p.GetSign() == "" {
		return effects
	}
	return strings.TrimSpace(fmt.Sprintf("%s. %s%s", strings.TrimRight(p.GetSign(), "."), hasFence(p.GetFenced()), effects))
}

// hasFence begins what is said of a job's failover. Without a fence it is empty: the hub's sentences tell none from not known.
func hasFence(on bool) string {
	if on {
		return "It has a fence. "
	}
	return ""
}

// failoverMode says who fails a job over.
func failoverMode(j *flinkv1.Job) string {
	switch asked := j.GetSpec().GetFailover(); {
	case asked.GetMode() != flink.FailoverAuto:
		return flink.FailoverManual
	case !j.GetStatus().GetFailover().GetAutomatic() && j.GetStatus().HasFence():
		return "manual (auto is refused)"
	case !j.GetStatus().GetFailover().GetAutomatic():
		return "manual (auto needs a fence)"
	default:
		return "auto after " + orElse(asked.GetAfter(), "2m")
	}
}

func failoverLimits(s *flinkv1.JobStatus) string {
	return orElse(strings.Join(s.GetFailover().GetLimits(), " "), "Nothing is written twice.")
}

// fenceTable shows what a failover would mean for the output of each job.
func fenceTable(jobs []*flinkv1.Job) *table {
	t := newTable("JOB", "FAILOVER", "FENCE", "OUTPUT")
	for _, j := range jobs {
		t.add(plain(j.GetMetadata().GetName()), plain(failoverMode(j)), fenceCell(j.GetStatus()), plain(failoverLimits(j.GetStatus())))
	}
	return t
}

func fenceCell(s *flinkv1.JobStatus) cell {
	switch {
	case s.GetFence().GetOn():
		return cell{text: "yes", colour: green}
	case s.HasFence():
		return cell{text: "no", colour: yellow}
	}
	return cell{text: "unknown", colour: yellow}
}

// isFailover reports whether a move did not wait for its source. A released hub shows that only by the time of the snapshot.
func isFailover(m *flinkv1.Move) bool { return m.GetFailover() || m.HasSnapshotAt() }

func kindOfMove(m *flinkv1.Move) string {
	if isFailover(m) {
		return "Failover"
	}
	return "Move"
}

// downtime is how long a job did not work; empty: not known. That of a failover follows atMost, since the lost
// cluster may have run the job for longer than anybody saw.
func downtime(m *flinkv1.Move, atMost string) string {
	d := took(m.GetOutage())
	if d != "" && isFailover(m) {
		return atMost + d
	}
	return d
}
