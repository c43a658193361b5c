package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/choose"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) rollbackCmd() *cobra.Command {
	var to int32
	var dry bool
	var wait rollout
	cmd := &cobra.Command{
		Use: "rollback JOB", Short: "Go back to an earlier version of a job, with its state", Args: args(1, 1),
		Long: `Go back to an earlier version of a job. The job keeps its state and changes as if you had applied the earlier spec.
The job stays where it is: its cluster, placement and priority do not change. A suspended job stays suspended.

Without --to, it goes back to the version that runs, if the newest one was refused or failed, otherwise to the last version
before that worked. "waterwheel history JOB" lists the versions.`,
		Example: "  waterwheel rollback clicks --dry-run\n  waterwheel rollback clicks --to 3 --wait",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			var target *int32
			if cmd.Flags().Changed("to") {
				target = &to
			}
			if dry {
				j, _, err := h.planRollback(cmd.Context(), name, target)
				if err != nil {
					return err
				}
				return h.previewAll(cmd, []document{{File: "rollback", Value: j}}, checking{}, new(diffReport))
			}
			resp, generation, err := h.rollBack(cmd.Context(), name, target)
			if err != nil {
				return err
			}
			if resp.GetResult() == "unchanged" {
				say(cmd, "job/%s already has the spec of generation %d", name, generation)
			} else {
				say(cmd, "job/%s goes back to the spec of generation %d", name, generation)
				sayNotes(cmd, resp.GetNotes())
				sayReplaced(cmd, resp)
			}
			return h.followRollout(cmd, resp.GetJob(), wait)
		}),
	}
	cmd.Flags().Int32Var(&to, "to", 0, "generation to go back to")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; show what would change, as waterwheel diff does")
	wait.flags(cmd, "the job")
	return cmd
}

// rollBack takes a job back to a generation; nil: to the one that the hub chooses.
func (h *hub) rollBack(ctx context.Context, name string, to *int32) (*adminv1.ApplyJobResponse, int32, error) {
	resp, err := h.actions.RollBackJob(ctx, adminv1.RollBackJobRequest_builder{Tenant: h.tenant, Name: name, Generation: to}.Build())
	if !unknownCall(err) {
		return resp.GetApplied(), resp.GetGeneration(), err
	}
	j, generation, err := h.planRollback(ctx, name, to)
	if err != nil {
		return nil, 0, err
	}
	applied, err := h.jobs.ApplyJob(ctx, adminv1.ApplyJobRequest_builder{Job: j}.Build())
	return applied, generation, err
}

// planRollback is the manifest of a rollback, and its generation. For an older hub it is chosen here.
func (h *hub) planRollback(ctx context.Context, name string, to *int32) (*flinkv1.Job, int32, error) {
	plan, err := h.actions.PlanRollback(ctx, adminv1.PlanRollbackRequest_builder{Tenant: h.tenant, Name: name, Generation: to}.Build())
	if !unknownCall(err) {
		return plan.GetJob(), plan.GetGeneration(), err
	}
	j, versions, err := h.versions(ctx, name)
	if err != nil {
		return nil, 0, err
	}
	j, generation, err := choose.Rollback(j, versions, to)
	switch {
	case err != nil && to != nil:
		return nil, 0, exitf(ExitNotFound, "%v", err)
	case err != nil:
		return nil, 0, exitf(ExitConflict, "%v", err)
	}
	return j, generation, nil
}
