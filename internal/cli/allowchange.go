package cli

import (
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) allowChangeCmd() *cobra.Command {
	var way flink.StateChange
	var wait rollout
	cmd := &cobra.Command{
		Use: "allow-change JOB --id ID --state empty|keep", Short: "Allow a change that was refused because of the job's state", Args: args(1, 1),
		Long: `Allow a change that was refused because of the job's state. "waterwheel why JOB" shows its id, and which states it offers:

  empty  the operators that the refusal names lose their state; all others keep theirs
  keep   they keep their state, although it is not proven to fit; results can be wrong

The command sets spec.stateChange, which has no effect on any other change. It fails if another change is refused by now.
To undo the change instead, run "waterwheel rollback JOB".`,
		Example: "  waterwheel allow-change clicks --id 3f9a1c2b7d10 --state empty --wait",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			switch {
			case !flink.IsChangeID(way.ID):
				return usagef("--id %q: must be the 12 hexadecimal digits that `waterwheel why %s` shows", way.ID, name)
			case way.State != flink.StateEmpty && way.State != flink.StateKeep:
				return usagef("--state %q: must be empty or keep", way.State)
			}
			req := adminv1.AllowStateChangeRequest_builder{Tenant: h.tenant, Name: name, StateChange: wire.StateChangeToProto(way)}
			resp, err := h.changes.AllowStateChange(cmd.Context(), req.Build())
			if unknownCall(err) {
				return exitf(ExitError, "the hub at %s is too old to allow single changes: upgrade it", h.server)
			}
			if err != nil {
				return err
			}
			say(cmd, "job/%s allows the change. Its spec has `stateChange: %s` now", name, way)
			return h.followRollout(cmd, resp.GetApplied().GetJob(), wait)
		}),
	}
	cmd.Flags().StringVar(&way.ID, "id", "", "id of the refused change")
	cmd.Flags().StringVar(&way.State, "state", "", "what becomes of the state that does not fit: empty or keep")
	wait.flags(cmd, "the job")
	return cmd
}
