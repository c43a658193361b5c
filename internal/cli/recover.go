package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) recoverCmd() *cobra.Command {
	cmd := group("recover", "Show and settle what is unclear after the hub was restored or has lost changes",
		"  waterwheel recover\n  waterwheel recover accept clicks",
		a.settleCmd("accept", "Send unclear jobs to their clusters as the hub has them"),
		a.settleCmd("discard", "Forget unclear jobs; their clusters delete what they have of them"),
		a.skipCmd())
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		return a.run(a.showRecovery)(cmd, args)
	}
	return cmd
}

// showRecovery lists what is open, in all tenants.
func (a *app) showRecovery(cmd *cobra.Command, h *hub, _ []string) error {
	open, err := h.recovery.GetRecovery(cmd.Context(), new(adminv1.GetRecoveryRequest))
	if err != nil {
		return err
	}
	if len(open.GetClusters())+len(open.GetJobs()) == 0 {
		say(cmd, "Nothing to settle: all known clusters have confirmed their jobs, and no job is unclear.")
	}
	for _, c := range open.GetClusters() {
		state := "unconfirmed"
		if c.GetSkipped() {
			state = "skipped"
		}
		say(cmd, "cluster/%s: %s (jobs in the backup: %d)\n  %s", c.GetName(), state, c.GetJobs(), a.scoped(oneLine(c.GetMessage())))
	}
	for _, j := range open.GetJobs() {
		name, message := "job/"+j.GetName(), oneLine(j.GetMessage())
		switch tenant := j.GetTenant(); tenant {
		case "":
			name = "job " + j.GetUid()
		case h.tenant:
		default:
			name, message = name+" of tenant "+tenant, withFlag(message, "--tenant", tenant)
		}
		say(cmd, "%s in %s: %s\n  %s", oneLine(name), j.GetCluster(), j.GetReason(), a.scoped(message))
	}
	if more := open.GetMoreJobs(); more > 0 {
		say(cmd, "%d more jobs are unclear; they are listed when these are settled.", more)
	}
	if lost := open.GetLost(); lost != nil {
		say(cmd, "\n%s\nNo agent can return these changes. Repeat those that you made:", oneLine(lost.GetMessage()))
		for _, change := range lost.GetRepeat() {
			say(cmd, "  - %s", oneLine(change))
		}
	}
	if len(open.GetSecrets()) > 0 {
		say(cmd, "\nThese secrets do not open in all clusters, so their jobs cannot move or fail over there. Set them again:")
	}
	for _, s := range open.GetSecrets() {
		say(cmd, "  waterwheel secret set %s --tenant %s    # not in %s", s.GetName(), s.GetTenant(), strings.Join(s.GetCannotOpen(), ", "))
	}
	return nil
}

func (a *app) settleCmd(answer, short string) *cobra.Command {
	return &cobra.Command{
		Use: answer + " JOB...", Short: short, Args: args(1, 1000),
		Example: "  waterwheel recover " + answer + " clicks --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			for _, arg := range args {
				name, err := jobName(arg)
				if err != nil {
					return err
				}
				got, err := h.recovery.SettleJob(cmd.Context(), adminv1.SettleJobRequest_builder{Tenant: h.tenant, Job: name, Answer: answer}.Build())
				if err != nil {
					return err
				}
				say(cmd, "job/%s %sed: %s", name, answer, a.scoped(oneLine(got.GetMessage())))
			}
			return nil
		}),
	}
}

func (a *app) skipCmd() *cobra.Command {
	return &cobra.Command{
		Use: "skip CLUSTER", Short: "Stop waiting for a cluster that is down, so that its jobs can be changed or failed over", Args: args(1, 1),
		Example: "  waterwheel recover skip eu-1",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("cluster", args[0])
			if err != nil {
				return err
			}
			if _, err := h.recovery.SkipCluster(cmd.Context(), adminv1.SkipClusterRequest_builder{Name: name}.Build()); err != nil {
				return err
			}
			say(cmd, "cluster/%s skipped: changes no longer wait for it. A change of one of its jobs replaces those made after the backup.", name)
			say(cmd, "%s", a.scoped(fmt.Sprintf("To continue its jobs elsewhere: `waterwheel failover %s --to CLUSTER --confirm-it-is-down`", name)))
			return nil
		}),
	}
}
