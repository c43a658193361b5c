package cli

import (
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) acknowledgeCmd() *cobra.Command {
	return &cobra.Command{
		Use: "acknowledge JOB", Short: "Accept that a job has skipped rows, or may have lost output", Args: args(1, 1),
		Long: `Accept that a job has skipped rows, because a source no longer had its saved position.
Or accept that output may be missing, because a sink could not confirm a commit. "waterwheel why JOB" says which rows.
It also ends the report of replication slots that rest or were left behind, for a deleted job too. It drops no slot.

The job does not restart, and the rows stay missing. It no longer needs a person for them. A later gap is reported again.`,
		Example: "  waterwheel acknowledge clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			resp, err := h.findings.AcknowledgeSkippedRows(cmd.Context(), adminv1.AcknowledgeSkippedRowsRequest_builder{Tenant: h.tenant, Name: name}.Build())
			switch {
			case unknownCall(err):
				return exitf(ExitError, "the hub at %s is too old to know of skipped rows: upgrade it", h.server)
			case err != nil:
				return err
			case len(resp.GetAcknowledged()) == 0:
				say(cmd, "job/%s has no skipped rows and no possible loss to acknowledge", name)
			}
			for _, f := range resp.GetAcknowledged() {
				if f.GetKind() == flink.ConditionPossibleLoss {
					say(cmd, "job/%s: the possible loss of output is acknowledged", name)
					continue
				}
				if flink.FindingKind(f.GetKind()).IsOfSlots() {
					say(cmd, "job/%s: replication slot %s is acknowledged", name, oneLine(f.GetOrigin()))
					continue
				}
				say(cmd, "job/%s: the skipped rows of %s are acknowledged", name, oneLine(f.GetOrigin()))
			}
			return nil
		}),
	}
}
