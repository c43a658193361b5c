package cli

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/requests"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// lastLookWithin is how long an interrupted command asks what has come of its requests.
const lastLookWithin = 2 * time.Second

// openedByRestart are the ids of a restart's requests, from the job in the hub's answer. The agent may have closed them already.
func openedByRestart(j *flinkv1.Job, req *adminv1.RestartJobRequest) []string {
	last := history.Last(wire.HistoryOf(j), flink.Intent.IsRestart)
	opensRequest := req.GetFrom() != "" || req.GetNoSavepoint()
	isAsAsked := last.ID.Restart == j.GetMetadata().GetRestart() && last.From == req.GetFrom()
	if last.IsOpen() || opensRequest && isAsAsked {
		return []string{last.ID.String()}
	}
	return nil
}

// openedByConsent is openedByRestart for allow-change: the restart that it opens anew, if any, and then its consent.
func openedByConsent(j *flinkv1.Job, way flink.StateChange) (ids []string) {
	h := wire.HistoryOf(j)
	consent := requests.ConsentTo(h, way)
	if !consent.IsOpen() && consent.ID.Generation != j.GetMetadata().GetGeneration() {
		return waitingForTarget(j)
	}
	for _, i := range slices.Backward(h.Intents) {
		if i.ID.Generation == consent.ID.Generation {
			ids = append(ids, i.ID.String())
		}
	}
	return ids
}

// waitingForTarget are the ids of requests that the job's history gets only at the target of its failover.
func waitingForTarget(j *flinkv1.Job) (ids []string) {
	for _, r := range pendingRequests(j) {
		if intentOf(j, r.GetId()).ID.IsZero() {
			ids = append(ids, r.GetId())
		}
	}
	return ids
}

// concludeRequests is the result of a command that has opened requests, and whose wait has ended with waitErr. Afterwards each
// request has acted, has ended, or was called open (L22). answer is the job as the hub returned it to the command.
func (h *hub) concludeRequests(cmd *cobra.Command, answer *flinkv1.Job, ids []string, waitErr error) error {
	if len(requestsNamed(answer, ids)) == 0 {
		return waitErr
	}
	j, err := h.lastLook(cmd.Context(), answer)
	switch {
	case notFound(err):
		return err
	case err != nil:
		for _, r := range requestsNamed(answer, ids) {
			cmd.PrintErrln("The hub's last answer: " + inContext(cmd, r.GetMessage()))
		}
		if waitErr != nil {
			return waitErr
		}
		return err
	case waitErr == nil:
		return checkRequestsActed(cmd, j, ids)
	}
	if open := history.OpenIn(wire.HistoryOf(j)).Restart; isReopenedByFailover(open, intentOf(answer, ids[0]), j) {
		ids = append(slices.Clip(ids), open.ID.String())
	}
	if exit, ok := errors.AsType[*exitError](waitErr); ok && exit.code == ExitError {
		j = h.withdrawAfterFailure(cmd, j, ids)
	}
	if arrival := history.OpenIn(wire.HistoryOf(j)).Arrival; arrival.By == flink.IntentByPerson { // a failover has made it of the restart
		ids = append(slices.Clip(ids), arrival.ID.String())
	}
	for _, r := range requestsNamed(j, ids) {
		cmd.PrintErrln(inContext(cmd, r.GetMessage()))
	}
	return waitErr
}

// isReopenedByFailover reports whether a failover could not start from a person's choice, and keeps it under another id.
func isReopenedByFailover(open, own flink.Intent, j *flinkv1.Job) bool {
	isSameChoice := open.From != "" && open.From == own.From && open.Who == own.Who
	return isSameChoice && open.ID != own.ID && j.GetStatus().GetMove().GetFailover()
}

// lastLook reads a job again, since a watch has no requests.
func (h *hub) lastLook(ctx context.Context, j *flinkv1.Job) (*flinkv1.Job, error) {
	if ctx.Err() == nil {
		return h.job(ctx, j.GetMetadata().GetName())
	}
	brief, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastLookWithin)
	defer cancel()
	return h.job(brief, j.GetMetadata().GetName())
}

// checkRequestsActed fails if a job is up to date only because a request has ended.
func checkRequestsActed(cmd *cobra.Command, j *flinkv1.Job, ids []string) (err error) {
	for _, r := range requestsNamed(j, ids) {
		i := intentOf(j, r.GetId())
		awaitsCheckpoint := i.IsConsent() && summaryOf(j).GetReady()
		switch {
		case i.HasEnded():
			err = exitf(ExitError, "job/%s: %s", j.GetMetadata().GetName(), r.GetMessage())
		case i.IsOpen() && !awaitsCheckpoint:
			say(cmd, "%s", inContext(cmd, r.GetMessage()))
		}
	}
	return err
}

// withdrawAfterFailure returns the job afterwards. It leaves a restart open without which the job would start empty.
func (h *hub) withdrawAfterFailure(cmd *cobra.Command, j *flinkv1.Job, ids []string) *flinkv1.Job {
	for _, id := range ids {
		i := intentOf(j, id)
		isOnlyState := i.IsRestart() && history.NamesOnlyState(wire.HistoryOf(j))
		if isOnlyState || !slices.ContainsFunc(requestsNamed(j, []string{id}), (*flinkv1.JobRequest).GetWithdrawable) {
			continue
		}
		resp, err := h.withdraw(cmd.Context(), j.GetMetadata().GetName(), id)
		if err == nil {
			j = resp.GetJob()
			continue
		}
		cmd.PrintErrf("Cannot withdraw request %s: %s\n", id, oneLine(h.explain(cmd.Context(), err).Error()))
		if now, err := h.lastLook(cmd.Context(), j); err == nil { // the agent may have closed it meanwhile
			j = now
		}
	}
	return h.confirmed(cmd.Context(), j, ids)
}

func intentOf(j *flinkv1.Job, id string) flink.Intent {
	return history.Last(wire.HistoryOf(j), func(i flink.Intent) bool { return i.ID.String() == id })
}
