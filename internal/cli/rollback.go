package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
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
			j, versions, err := h.versions(cmd.Context(), name)
			if err != nil {
				return err
			}
			target := before(j, versions)
			if cmd.Flags().Changed("to") {
				target = version(versions, to)
			}
			switch {
			case target == nil && cmd.Flags().Changed("to"):
				return exitf(ExitNotFound, "job %s has no generation %d: see waterwheel history %[1]s", name, to)
			case target == nil:
				return exitf(ExitConflict, "job %s has no earlier version: see waterwheel history %[1]s", name)
			}
			j.SetSpec(wire.SpecToProto(restored(j, versions, target)))
			if dry {
				return h.previewAll(cmd, []document{{File: "rollback", Value: j}}, checking{})
			}
			resp, err := h.jobs.ApplyJob(cmd.Context(), adminv1.ApplyJobRequest_builder{Job: j}.Build())
			if err != nil {
				return err
			}
			if resp.GetResult() == "unchanged" {
				say(cmd, "job/%s already has the spec of generation %d", name, target.GetGeneration())
			} else {
				say(cmd, "job/%s goes back to the spec of generation %d", name, target.GetGeneration())
				sayReplaced(cmd, resp)
			}
			return h.followRollout(cmd, resp.GetJob(), wait)
		}),
	}
	cmd.Flags().Int32Var(&to, "to", 0, "generation to go back to")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; show what would change, like `diff`")
	wait.flags(cmd, "the job")
	return cmd
}

// before is the version that a job goes back to when no other is named: the one that runs, if that is not the newest,
// else the last one that differs. nil: there is none. A move or a suspension makes no version to go back to.
func before(j *flinkv1.Job, versions []*adminv1.JobVersion) *adminv1.JobVersion {
	differs := func(v *adminv1.JobVersion) bool {
		return v != nil && v.GetGeneration() < j.GetMetadata().GetGeneration() &&
			!flink.SpecEqual(flink.Default(restored(j, versions, v)), flink.Default(wire.SpecFromProto(j.GetSpec())))
	}
	if running := version(versions, j.GetStatus().GetObservedGeneration()); differs(running) {
		return running
	}
	worked := j.GetStatus().GetSettledGenerations() // none: its agent does not say
	for _, v := range slices.Backward(versions) {
		if differs(v) && (len(worked) == 0 || slices.Contains(worked, v.GetGeneration())) {
			return v
		}
	}
	return nil
}

// restored is the spec that runs the program of an earlier version where the job is now.
func restored(j *flinkv1.Job, versions []*adminv1.JobVersion, to *adminv1.JobVersion) flink.Spec {
	last := wire.SpecFromProto(to.GetSpec())
	spec := last.At(wire.SpecFromProto(j.GetSpec()))
	for _, v := range versions[slices.Index(versions, to)+1:] {
		next := wire.SpecFromProto(v.GetSpec())
		moved := next.Cluster != last.Cluster || !next.Placement.Equal(last.Placement)
		if moved && next.StateStorage != last.StateStorage {
			spec.StateStorage = next.StateStorage // it belongs to the new cluster
		}
		if s := j.GetStatus(); v.GetGeneration() == s.GetObservedGeneration() && s.HasSnapshot() {
			spec.StartFrom = next.StartFrom // the first start is over, and an earlier path may no longer exist
		}
		last = next
	}
	return spec
}

func version(versions []*adminv1.JobVersion, generation int32) *adminv1.JobVersion {
	for _, v := range versions {
		if v.GetGeneration() == generation {
			return v
		}
	}
	return nil
}
