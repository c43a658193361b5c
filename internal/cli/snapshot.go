package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) snapshotCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "snapshot", Short: "List, take, copy and delete the savepoints and checkpoints of a job",
		Long: `List, take, copy and delete the savepoints and checkpoints of a job.

The job's own Flink reads and changes the state storage, so the job must run. The list is also shown while its cluster is away.
To take savepoints regularly and delete old snapshots, set spec.snapshots.`,
		Example: "  waterwheel snapshot create clicks\n  waterwheel snapshot list clicks",
	}
	cmd.AddCommand(a.snapshotListCmd(), a.snapshotCreateCmd(), a.snapshotExportCmd(), a.snapshotDeleteCmd(), a.snapshotPruneCmd())
	return cmd
}

func (a *app) snapshotListCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "list JOB", Short: "List what is in a job's state storage, newest first", Args: args(1, 1),
		Long: `List what is in a job's state storage, newest first: savepoints, and the checkpoints of each run.

USE says what happens to a snapshot:
  damaged      a file of it is missing, cut short or unreadable, so no job can start from it
  in use       this job or another may still need it, so it cannot be deleted
  kept         taken with "snapshot create": it stays until you delete it
  independent  it shares no file with the checkpoints, and stays until a later savepoint is whole
  partial      incomplete, so no job can start from it`,
		Example: "  waterwheel snapshot list clicks\n  waterwheel restart clicks --from \"$(waterwheel snapshot list clicks -o json | jq -r '.items[1].path')\"",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := form.check(); err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				name, err := jobName(args[0])
				if err != nil {
					return err
				}
				have, err := h.snapshots(cmd.Context(), name)
				if notFound(err) {
					if last := h.lastDeleted(cmd.Context(), name); last != nil {
						have, err = last.GetInventory(), nil
						cmd.PrintErrln(a.scoped(fmt.Sprintf("job/%s was deleted %s ago. To bring it back: `waterwheel undelete %[1]s`",
							name, age(a.now(), last.GetItems()[0].GetDeletedAt()))))
					}
				}
				if err != nil {
					return err
				}
				if form == asJSON || form == asYAML {
					return form.one(cmd.OutOrStdout(), have)
				}
				return a.snapshotTable(cmd, name, have, form == asWide)
			})(cmd, args)
		},
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "wide, json or yaml")
	return cmd
}

// snapshots is what is known of a job's state storage; one that was not read yet is empty.
func (h *hub) snapshots(ctx context.Context, name string) (*flinkv1.Inventory, error) {
	resp, err := h.jobs.ListSnapshots(ctx, adminv1.ListSnapshotsRequest_builder{Tenant: h.tenant, Name: name}.Build())
	switch {
	case unknownCall(err):
		return nil, exitf(ExitError, "the hub at %s is too old to list snapshots: upgrade it", h.server)
	case err != nil:
		return nil, err
	case !resp.HasInventory():
		return &flinkv1.Inventory{}, nil
	}
	return resp.GetInventory(), nil
}

func (a *app) snapshotTable(cmd *cobra.Command, name string, have *flinkv1.Inventory, wide bool) error {
	header := []string{"SNAPSHOT", "KIND", "AGE", "SIZE", "USE"}
	if wide {
		header = append(header, "PATH")
	}
	t := newTable(header...)
	for _, s := range have.GetItems() {
		row := []cell{plain(s.GetName()), plain(s.GetKind()), aging(age(a.now(), s.GetCompletedAt())), plain(snapshotSize(s)), snapshotUse(s)}
		if wide {
			row = append(row, plain(s.GetPath()))
		}
		t.add(row...)
	}
	switch {
	case !have.HasReadAt():
		cmd.PrintErrf("The state storage of job/%s was not read yet. Its cluster reads it when the job runs.\n", name)
	case len(have.GetItems()) == 0:
		cmd.PrintErrf("The state storage of job/%s is empty.\n", name)
	default:
		if err := t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout())); err != nil {
			return err
		}
	}
	if more := have.GetMore(); more > 0 {
		cmd.PrintErrf("%d older ones are not listed.\n", more)
	}
	if len(have.GetItems()) > 0 {
		cmd.PrintErrf("In total: %s.\n", storedSize(have))
	}
	for _, s := range have.GetItems() {
		if s.HasDamage() {
			cmd.PrintErrf("%s: %s\n", oneLine(s.GetName()), damageText(s.GetDamage(), "it"))
		}
	}
	if trouble := have.GetTrouble(); trouble != "" {
		cmd.PrintErrln(oneLine(trouble))
	}
	return nil
}

func snapshotSize(s *flinkv1.StoredSnapshot) string {
	text := flink.SizeText(s.GetBytes())
	if s.GetPartly() {
		return "over " + text
	}
	return text
}

func snapshotUse(s *flinkv1.StoredSnapshot) cell {
	switch {
	case s.HasDamage():
		return cell{text: "damaged", colour: red}
	case s.GetInUse():
		return cell{text: "in use", colour: green}
	case s.GetPath() == "":
		return cell{text: "partial", colour: yellow}
	case s.GetAsked():
		return plain("kept")
	case s.GetIndependent():
		return plain("independent")
	}
	return plain("")
}

func (a *app) snapshotCreateCmd() *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "create JOB", Short: "Take a savepoint while the job keeps running, and print its path", Args: args(1, 1),
		Long: `Take a savepoint while the job keeps running, and print its path. The savepoint stays until you delete it with
"waterwheel snapshot delete".`,
		Example: "  waterwheel snapshot create clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			if timeout < time.Second {
				return usagef("--timeout %s: must be at least 1s", timeout)
			}
			if err := h.savable(cmd.Context(), name); err != nil {
				return err
			}
			req := adminv1.CreateSnapshotRequest_builder{Tenant: h.tenant, Name: name, NotAfter: timestamppb.New(time.Now().Add(timeout))}.Build()
			resp, err := h.jobs.CreateSnapshot(cmd.Context(), req)
			if unknownCall(err) {
				return exitf(ExitError, "the hub at %s is too old to take savepoints: upgrade it", h.server)
			}
			if err != nil {
				return err
			}
			cmd.PrintErrf("Taking a savepoint of job/%s\n", name)
			var path string
			err = h.awaitSnapshots(cmd.Context(), name, "a savepoint", timeout, func(have *flinkv1.Inventory) bool {
				for _, s := range have.GetItems() {
					if strings.HasSuffix(s.GetName(), "-"+resp.GetId()) {
						path = s.GetPath()
					}
				}
				return path != ""
			})
			if err != nil {
				return err
			}
			say(cmd, "%s", path)
			return nil
		}),
	}
	cmd.Flags().DurationVar(&timeout, "timeout", 15*time.Minute, "how long to wait; after that, the savepoint is given up")
	return cmd
}

// savable refuses a job that cannot take a savepoint until somebody starts it: waiting for one would be in vain.
func (h *hub) savable(ctx context.Context, name string) error {
	j, err := h.job(ctx, name)
	if err != nil {
		return err
	}
	s := j.GetStatus()
	stopped := slices.Contains([]flink.JobState{flink.Failed, flink.Finished, flink.Suspended}, flink.JobState(s.GetState()))
	if stopped && s.GetFreshness() == freshnessLive {
		return exitf(ExitConflict, "job/%s is %s, and only a running job can take a savepoint: %s", name, s.GetState(), orElse(sentence(s), "start it first"))
	}
	return nil
}

// awaitSnapshots looks at a job's state storage until it is as wanted.
func (h *hub) awaitSnapshots(ctx context.Context, name, what string, timeout time.Duration, met func(*flinkv1.Inventory) bool) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	last := &flinkv1.Inventory{}
	err := poll(limited, func() (bool, error) {
		have, err := h.snapshots(limited, name)
		if err != nil {
			if passing(err) && limited.Err() == nil {
				return false, nil
			}
			return false, err
		}
		last = have
		return met(have), nil
	})
	if err == nil || ctx.Err() != nil || limited.Err() == nil {
		return err
	}
	why := last.GetTrouble()
	if why == "" {
		if j, err := h.job(ctx, name); err == nil {
			why = fmt.Sprintf("it is %s: %s", stateCell(j.GetStatus()).text, sentence(j.GetStatus()))
		}
	}
	return &exitError{code: ExitTimeout, err: context.DeadlineExceeded, text: fmt.Sprintf("timed out after %s waiting for %s of job/%s: %s", timeout, what, name, oneLine(why))}
}

func (a *app) snapshotExportCmd() *cobra.Command {
	var to string
	var forPlainFlink bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "export JOB [SNAPSHOT] --to URI", Short: "Copy a snapshot to another directory, also for a Flink without Waterwheel", Args: args(1, 2),
		Long: `Copy a savepoint, or the checkpoint of a run that is over, to another directory. A job can start from the copy, which
needs no other file and can be moved.
The job's own Flink copies it, so it needs access to both places. A directory that holds another snapshot is refused.

With --plain, a Flink without Waterwheel can start from the copy. It has Flink's own ids, and the file job.sql with the script and
its options, or options.yaml for a jar. No value of a variable is written. Suspend the job and name no snapshot to export its final
state. The cluster starts a Flink of the job's size for this.`,
		Example: "  waterwheel snapshot export clicks savepoints/t1-r3-0 --to s3://archive/clicks-december\n" +
			"  waterwheel suspend clicks --wait && waterwheel snapshot export clicks --plain --to s3://archive/clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			switch {
			case err != nil:
				return err
			case to == "":
				return usagef("--to is required: the URI of the directory that becomes the copy")
			case timeout < time.Second:
				return usagef("--timeout %s: must be at least 1s", timeout)
			case forPlainFlink && len(args) == 1:
				return h.exportPlain(cmd, name, "", to, timeout)
			case forPlainFlink:
				return h.exportPlain(cmd, name, args[1], to, timeout)
			case len(args) == 1:
				return usagef("SNAPSHOT is required without --plain: `waterwheel snapshot list %s` shows the names", name)
			}
			resp, err := h.jobs.ExportSnapshot(cmd.Context(), adminv1.ExportSnapshotRequest_builder{
				Tenant: h.tenant, Name: name, Snapshot: args[1], To: to, NotAfter: timestamppb.New(time.Now().Add(timeout)),
			}.Build())
			if unknownCall(err) {
				return exitf(ExitError, "the hub at %s is too old to copy savepoints: upgrade it", h.server)
			}
			if err != nil {
				return err
			}
			var refused string
			err = h.awaitSnapshots(cmd.Context(), name, "the copy", timeout, func(have *flinkv1.Inventory) bool {
				refused = snapshotResult(have, resp.GetId()).GetRefused()
				return refused != "" || slices.Contains(have.GetCopied(), resp.GetId())
			})
			if err != nil {
				return err
			}
			if refused != "" {
				return exitf(ExitConflict, "%s", oneLine(refused))
			}
			say(cmd, "%s copied to %s", args[1], to)
			return nil
		}),
	}
	cmd.Flags().BoolVar(&forPlainFlink, "plain", false, "export for a Flink without Waterwheel")
	cmd.Flags().StringVar(&to, "to", "", "URI of the directory that becomes the copy")
	cmd.Flags().DurationVar(&timeout, "timeout", 15*time.Minute, "how long to wait; after that, the copy is given up")
	return cmd
}

// snapshotResult is the result of a request; nil: it has none yet.
func snapshotResult(have *flinkv1.Inventory, id string) *flinkv1.SnapshotResult {
	for _, r := range have.GetResults() {
		if r.GetId() == id {
			return r
		}
	}
	return nil
}
