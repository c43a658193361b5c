package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/choose"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) snapshotDeleteCmd() *cobra.Command {
	var wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "delete JOB SNAPSHOT...", Short: "Delete snapshots of a job from the storage", Args: args(2, flink.MaxStored+1),
		Long: `Delete snapshots of a job from the storage, by the names that "waterwheel snapshot list" shows.
A snapshot that this job or another may still need is not deleted.`,
		Example: "  waterwheel snapshot delete clicks savepoints/t1-r3-0 t1/r2",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			have, err := h.snapshots(cmd.Context(), name)
			if err != nil {
				return err
			}
			if err := h.deleteSnapshots(cmd.Context(), name, args[1:], have, wait, timeout); err != nil {
				return err
			}
			sayDeleted(cmd, name, len(args[1:]), wait)
			return nil
		}),
	}
	deletionFlags(cmd, &wait, &timeout)
	return cmd
}

func deletionFlags(cmd *cobra.Command, wait *bool, timeout *time.Duration) {
	cmd.Flags().BoolVar(wait, "wait", true, "wait until they are deleted")
	cmd.Flags().DurationVar(timeout, "timeout", 5*time.Minute, "how long to wait; listed snapshots are deleted later too, within 7 days")
}

// deleteSnapshots deletes snapshots by name. before is the list that the hub had before.
func (h *hub) deleteSnapshots(ctx context.Context, name string, names []string, before *flinkv1.Inventory, wait bool, timeout time.Duration) error {
	_, err := h.jobs.DeleteSnapshots(ctx, adminv1.DeleteSnapshotsRequest_builder{Tenant: h.tenant, Name: name, Snapshots: names}.Build())
	switch {
	case unknownCall(err):
		return exitf(ExitError, "the hub at %s is too old to delete snapshots: upgrade it", h.server)
	case err != nil || !wait:
		return err
	}
	var refused string
	err = h.awaitSnapshots(ctx, name, "the deletion of "+snapshotCount(len(names)), timeout, func(have *flinkv1.Inventory) bool {
		refused = ""
		for _, n := range names {
			result := snapshotResult(have, flink.DeletionID(n))
			refused = cmp.Or(refused, result.GetRefused())
			// Older agents report no results. That a name is missing proves nothing if it was too old to be listed.
			if gone := !listsSnapshot(have, n) && (have.GetMore() == 0 || listsSnapshot(before, n)); result == nil && !gone {
				return false
			}
		}
		return true
	})
	if err == nil && refused != "" {
		return exitf(ExitConflict, "%s", oneLine(refused))
	}
	return err
}

func listsSnapshot(have *flinkv1.Inventory, name string) bool {
	return slices.ContainsFunc(have.GetItems(), func(s *flinkv1.StoredSnapshot) bool { return s.GetName() == name })
}

func sayDeleted(cmd *cobra.Command, name string, count int, waited bool) {
	switch {
	case count == 0:
		say(cmd, "job/%s has nothing to delete", name)
	case waited:
		say(cmd, "job/%s deleted %s", name, snapshotCount(count))
	default:
		say(cmd, "job/%s deletes %s", name, snapshotCount(count))
	}
}

func snapshotCount(n int) string {
	if n == 1 {
		return "1 snapshot"
	}
	return fmt.Sprintf("%d snapshots", n)
}

func (a *app) snapshotPruneCmd() *cobra.Command {
	var keep int
	var dry, wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "prune JOB", Short: "Delete old snapshots of a job from the storage", Args: args(1, 1),
		Long: `Delete old snapshots of a job from the storage. Those stay that a job may still need, the newest --keep others, and
those taken with "waterwheel snapshot create". Files of a deleted run stay for as long as a later checkpoint needs them.`,
		Example: "  waterwheel snapshot prune clicks --keep 3 --dry-run",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			switch {
			case err != nil:
				return err
			case keep < 0:
				return usagef("--keep %d: must be at least 0", keep)
			}
			have, err := h.snapshots(cmd.Context(), name)
			if err != nil {
				return err
			}
			if !have.HasReadAt() {
				return exitf(ExitConflict, "the state storage of job/%s was not read yet: try again when the job runs", name)
			}
			if dry {
				return h.previewPrune(cmd, name, have, keep, timeout)
			}
			return h.prune(cmd, name, have, keep, wait, timeout)
		}),
	}
	cmd.Flags().IntVar(&keep, "keep", 5, "how many snapshots stay besides those in use")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; list what would be deleted, and how much it is")
	deletionFlags(cmd, &wait, &timeout)
	return cmd
}

// prune deletes the listed snapshots by name, which every agent can do, and leaves the older ones to the agent.
func (h *hub) prune(cmd *cobra.Command, name string, have *flinkv1.Inventory, keep int, wait bool, timeout time.Duration) error {
	old, _, err := h.oldSnapshots(cmd.Context(), name, have, keep)
	if err != nil {
		return err
	}
	count := len(old)
	if count > 0 {
		if err := h.deleteSnapshots(cmd.Context(), name, old, have, wait, timeout); err != nil {
			return err
		}
	}
	onlyFiles := count == 0 && have.GetReleasedBytes() > 0 // a deletion would have freed them too
	if have.GetMore() > 0 || onlyFiles {
		result, err := h.pruneByAgent(cmd.Context(), name, keep, false, wait, timeout)
		if err != nil {
			if count > 0 {
				sayDeleted(cmd, name, count, wait)
			}
			return err
		}
		if !wait {
			say(cmd, "job/%s deletes its old snapshots", name)
			return nil
		}
		count += int(result.GetCount())
	}
	if onlyFiles && count == 0 {
		say(cmd, "job/%s has no snapshot to delete; files that no checkpoint needs are deleted", name)
		return nil
	}
	sayDeleted(cmd, name, count, wait)
	return nil
}

func (h *hub) previewPrune(cmd *cobra.Command, name string, have *flinkv1.Inventory, keep int, timeout time.Duration) error {
	old, bytes, err := h.oldSnapshots(cmd.Context(), name, have, keep)
	if err != nil {
		return err
	}
	count := len(old)
	if have.GetMore() > 0 {
		result, err := h.pruneByAgent(cmd.Context(), name, keep, true, true, timeout)
		if err != nil {
			return err
		}
		old, bytes, count = result.GetNames(), result.GetBytes(), int(result.GetCount())
	}
	if count == 0 {
		sayDeleted(cmd, name, 0, true)
		return nil
	}
	for _, n := range old {
		say(cmd, "%s", oneLine(n))
	}
	if count > len(old) {
		cmd.PrintErrf("%d older ones are not listed.\n", count-len(old))
	}
	cmd.PrintErrf("%s would be deleted, which frees up to %s. Nothing was changed.\n", snapshotCount(count), flink.SizeText(bytes+have.GetReleasedBytes()))
	return nil
}

// pruneByAgent has the agent choose the snapshots, since only it knows all. The result is nil without wait.
func (h *hub) pruneByAgent(ctx context.Context, name string, keep int, dry, wait bool, timeout time.Duration) (result *flinkv1.SnapshotResult, err error) {
	resp, err := h.jobs.PruneSnapshots(ctx, adminv1.PruneSnapshotsRequest_builder{
		Tenant: h.tenant, Name: name, Keep: int32(min(keep, math.MaxInt32)), DryRun: dry, NotAfter: timestamppb.New(time.Now().Add(timeout)),
	}.Build())
	switch {
	case unknownCall(err):
		return nil, exitf(ExitError, "the hub at %s is too old to prune more than the newest %d snapshots: upgrade it", h.server, flink.MaxStored)
	case err != nil || !wait:
		return nil, err
	}
	err = h.awaitSnapshots(ctx, name, "the prune", timeout, func(have *flinkv1.Inventory) bool {
		result = snapshotResult(have, resp.GetId())
		return result != nil
	})
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, exitf(ExitTimeout, "%v. Try a longer --timeout, or upgrade the agent: older ones prune only the newest %d", err, flink.MaxStored)
	case result.GetRefused() != "":
		return nil, exitf(ExitConflict, "%s", oneLine(result.GetRefused()))
	}
	return result, err
}

// oldSnapshots are the listed snapshots that a prune deletes, and their size. For an older hub they are chosen here.
func (h *hub) oldSnapshots(ctx context.Context, name string, have *flinkv1.Inventory, keep int) (names []string, bytes int64, err error) {
	plan, err := h.actions.PlanSnapshotPrune(ctx, adminv1.PlanSnapshotPruneRequest_builder{
		Tenant: h.tenant, Name: name, Keep: int32(min(keep, math.MaxInt32)),
	}.Build())
	if !unknownCall(err) {
		return plan.GetSnapshots(), plan.GetBytes(), err
	}
	names, bytes = choose.OldSnapshots(have, keep)
	return names, bytes, nil
}
