package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) undeleteCmd() *cobra.Command {
	var req adminv1.UndeleteJobRequest_builder
	var wait rollout
	cmd := &cobra.Command{
		Use: "undelete JOB", Short: "Bring a deleted job back, with its state", Args: args(1, 1),
		Long: `Bring a job back that was deleted within the last 30 days. It gets the spec that ran last, and continues from its savepoint.

A job that ended without a savepoint, had finished, or may still run comes back suspended, and the command says why.`,
		Example: "  waterwheel get jobs --deleted\n  waterwheel undelete clicks --wait",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) (err error) {
			if req.Name, err = jobName(args[0]); err != nil {
				return err
			}
			req.Tenant = h.tenant
			resp, err := h.deleted.UndeleteJob(cmd.Context(), req.Build())
			if err != nil {
				return h.tooOld(err, "undelete")
			}
			if path := resp.GetDeleted().GetSnapshot(); path != "" && resp.GetJob().GetMetadata().GetRestart() > 0 {
				say(cmd, "job/%s undeleted; it continues from %s", req.Name, oneLine(path))
			} else {
				say(cmd, "job/%s undeleted", req.Name)
			}
			sayNotes(cmd, resp.GetNotes())
			return h.followRollout(cmd, resp.GetJob(), wait)
		}),
	}
	cmd.Flags().StringVar(&req.Uid, "uid", "", "which of several deleted jobs of that name, as get jobs --deleted -o wide shows it (default: the newest)")
	cmd.Flags().StringVar(&req.Cluster, "cluster", "", "run it in this cluster, which must reach its state storage")
	wait.flags(cmd, "the job")
	return cmd
}

// allDeleted are those of the tenant, newest first; with a name, only those of that name.
func (h *hub) allDeleted(ctx context.Context, name string) (all []*adminv1.DeletedJob, _ error) {
	req := adminv1.ListDeletedJobsRequest_builder{Tenant: h.tenant, Name: name, PageSize: page}.Build()
	for {
		resp, err := h.deleted.ListDeletedJobs(ctx, req)
		if err != nil {
			return nil, h.tooOld(err, "deleted jobs")
		}
		all = append(all, resp.GetItems()...)
		if req.SetPageToken(resp.GetNextPageToken()); req.GetPageToken() == "" {
			return all, nil
		}
	}
}

// lastDeleted is the newest deleted job of a name, with its snapshots; nil: the hub knows none, or does not say.
func (h *hub) lastDeleted(ctx context.Context, name string) *adminv1.ListDeletedJobsResponse {
	resp, err := h.deleted.ListDeletedJobs(ctx, adminv1.ListDeletedJobsRequest_builder{Tenant: h.tenant, Name: name, PageSize: 1}.Build())
	if err != nil || len(resp.GetItems()) == 0 {
		return nil
	}
	return resp
}

// showDeleted is get jobs --deleted.
func (g *getter) showDeleted(ctx context.Context) error {
	all, err := g.hub.allDeleted(ctx, g.name)
	switch {
	case err != nil:
		return err
	case g.name != "" && len(all) == 0:
		return exitf(ExitNotFound, "no job %q of tenant %s was deleted within the last 30 days", g.name, g.hub.tenant)
	case g.form == asJSON || g.form == asYAML:
		return g.machine(messages(all))
	case len(all) == 0 && g.form != asName:
		_, err := fmt.Fprintf(g.out, "No job of tenant %s was deleted within the last 30 days\n", g.hub.tenant)
		return err
	}
	header := []string{"NAME", "CLUSTER", "DELETED", "COMES BACK", "SNAPSHOT"}
	if g.form == asWide {
		header = append(header, "UID")
	}
	t := newTable(header...)
	for _, d := range all {
		row := []cell{plain(d.GetName()), plain(d.GetCluster()), aging(age(g.now(), d.GetDeletedAt())), plain("as it was"), plain(d.GetSnapshot()), plain(d.GetUid())}
		if d.GetDoubt() != "" {
			row[3] = cell{text: "suspended", colour: yellow}
		}
		t.add(row[:len(header)]...)
	}
	if g.form == asName {
		return g.names(t.rows)
	}
	if err := t.write(g.out, g.colour(g.out)); err != nil {
		return err
	}
	for _, line := range slotLines(all) {
		fmt.Fprintln(g.out, g.scoped(line))
	}
	_, err = fmt.Fprintln(g.errs, g.scoped("To bring one back: `waterwheel undelete NAME`"))
	return err
}

// slotLines name the replication slots that deleted jobs have left.
func slotLines(all []*adminv1.DeletedJob) (lines []string) {
	for _, d := range all {
		for _, slot := range d.GetSlots() {
			lines = append(lines, fmt.Sprintf("job/%s is deleted. %s", oneLine(d.GetName()), oneLine(slot)))
		}
		if len(d.GetSlots()) > 0 {
			lines = append(lines, fmt.Sprintf("To acknowledge that: `waterwheel acknowledge %s`", oneLine(d.GetName())))
		}
	}
	return lines
}

// saySlotsOfDeleted tells what the deleted jobs of a name have left. It says nothing if the hub does not answer.
func (a *app) saySlotsOfDeleted(cmd *cobra.Command, h *hub, name string) {
	all, _ := h.allDeleted(cmd.Context(), name)
	for _, line := range slotLines(all) {
		say(cmd, "%s", a.scoped(line))
	}
}

// offerUndelete says nothing if the hub keeps no deleted jobs.
func (h *hub) offerUndelete(cmd *cobra.Command, jobs []doomed) {
	req := adminv1.ListDeletedJobsRequest_builder{Tenant: h.tenant, Name: jobs[0].name, PageSize: 1}.Build()
	if _, err := h.deleted.ListDeletedJobs(cmd.Context(), req); err != nil {
		return
	}
	if len(jobs) == 1 {
		cmd.PrintErrf("To bring it back within 30 days: `waterwheel undelete %s --tenant %s`\n", jobs[0].name, h.tenant)
	} else {
		cmd.PrintErrln("To bring one back within 30 days: `waterwheel undelete NAME`. `waterwheel get jobs --deleted` names their savepoints.")
	}
}
