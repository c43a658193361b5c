package cli

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// confirmWithin is how long a command waits for a connected cluster to confirm a withdrawal.
const confirmWithin = 5 * time.Second

func (a *app) withdrawCmd() *cobra.Command {
	return &cobra.Command{
		Use: "withdraw JOB [REQUEST]", Short: "End a restart or a consent that was not carried out yet", Args: args(1, 2),
		Long: `End one open request of a job, or all. "waterwheel why JOB" lists them.

A restart with --from, --empty or --no-savepoint opens a request, and so does a new value of spec.stateChange. After a withdrawal
the job continues from its own state. Its spec does not change.

The agent can still carry a request out until it has heard of the withdrawal. The command says if that is so.`,
		Example: "  waterwheel withdraw clicks\n  waterwheel withdraw clicks restart-2",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			if len(args) == 1 {
				return h.withdrawAll(cmd, name)
			}
			if args[1] == "" {
				return usagef(`REQUEST "": must name a request, such as restart-2; leave it out to withdraw all`)
			}
			resp, err := h.withdraw(cmd.Context(), name, args[1])
			if err == nil {
				h.sayWithdrawn(cmd, resp.GetJob(), args[1:])
			}
			return err
		}),
	}
}

// withdrawAll fails if the job has open requests, and none of them can be withdrawn.
func (h *hub) withdrawAll(cmd *cobra.Command, name string) error {
	resp, err := h.withdraw(cmd.Context(), name, "")
	if err != nil {
		return err
	}
	j, ended := resp.GetJob(), resp.GetWithdrawn()
	h.sayWithdrawn(cmd, j, ended)
	for _, r := range pendingRequests(j) {
		if !slices.Contains(ended, r.GetId()) {
			say(cmd, "%s", inContext(cmd, r.GetMessage()))
		}
	}
	switch {
	case len(ended) > 0:
	case slices.ContainsFunc(pendingRequests(j), (*flinkv1.JobRequest).GetOpen):
		return exitf(ExitConflict, "job/%s has no request that can be withdrawn", name)
	default:
		say(cmd, "job/%s has no request to withdraw", name)
	}
	return nil
}

func (h *hub) withdraw(ctx context.Context, name, id string) (*adminv1.WithdrawRequestsResponse, error) {
	return h.requests.WithdrawRequests(ctx, adminv1.WithdrawRequestsRequest_builder{Tenant: h.tenant, Name: name, Id: id}.Build())
}

func (h *hub) sayWithdrawn(cmd *cobra.Command, j *flinkv1.Job, ids []string) {
	for _, r := range requestsNamed(h.confirmed(cmd.Context(), j, ids), ids) {
		say(cmd, "job/%s: %s", j.GetMetadata().GetName(), oneLine(r.GetMessage()))
	}
}

// confirmed is a job once its cluster has confirmed the end of some requests, or else as it was last seen.
func (h *hub) confirmed(ctx context.Context, j *flinkv1.Job, ids []string) *flinkv1.Job {
	isWorthWaiting := func() bool {
		return j.GetStatus().GetFreshness() == freshnessLive && slices.ContainsFunc(requestsNamed(j, ids), (*flinkv1.JobRequest).GetUnconfirmed)
	}
	if !isWorthWaiting() {
		return j
	}
	ctx, cancel := context.WithTimeout(ctx, confirmWithin)
	defer cancel()
	_ = poll(ctx, func() (bool, error) { // after an error, the requests say that they are not confirmed
		now, err := h.job(ctx, j.GetMetadata().GetName())
		if err == nil {
			j = now
		}
		return !isWorthWaiting(), err
	})
	return j
}

// requestIDs are those that can be withdrawn of the job that is the first argument.
func requestIDs(ctx context.Context, h *hub, args []string) (ids []string, _ error) {
	if len(args) == 0 {
		return nil, nil
	}
	name, err := jobName(args[0])
	if err != nil {
		return nil, err
	}
	j, err := h.job(ctx, name)
	for _, r := range j.GetStatus().GetRequests() {
		if r.GetWithdrawable() {
			ids = append(ids, r.GetId())
		}
	}
	return ids, err
}
