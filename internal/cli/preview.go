package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/internal/preview"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// checkPollEvery is how often the hub is asked for the result of a check.
const checkPollEvery = 500 * time.Millisecond

// previewOne shows what a manifest would change, and returns the last preview. It fails if the cluster would refuse it.
func (h *hub) previewOne(cmd *cobra.Command, job *flinkv1.Job, p *adminv1.PreviewJobResponse, check checking) (*adminv1.PreviewJobResponse, error) {
	name := job.GetMetadata().GetName()
	sayChanges(cmd, name, p)
	checksByStatus := p.GetCheckState() == "" || p.GetResult() == "unchanged" || p.GetAction() == string(preview.Move)
	if check.wanted && !checksByStatus && worthChecking(p) {
		checked, err := h.checkedPreview(cmd, job, check.timeout)
		if err != nil {
			p.ClearCheck() // an earlier answer is not that of this check
			return p, err
		}
		p = checked
	}
	sayEffects(cmd, p)
	switch {
	case p.GetForbidden() != "":
		return p, exitf(ExitUsage, "job/%s: %s", name, oneLine(p.GetForbidden()))
	case check.wanted && checksByStatus:
		return p, h.checkChange(cmd, job, p.GetResult(), check.timeout)
	case check.wanted && p.GetCheck().GetDone():
		return p, sayCheck(cmd, job, p.GetCheck())
	case p.GetCheck().GetDone(): // an earlier check of the same spec does not change the exit status
		say(cmd, "  An earlier check said: %s", oneLine(p.GetCheck().GetMessage()))
	case check.offered && p.GetCheckState() == string(preview.NotChecked) && p.GetCheckUnavailable() == "":
		say(cmd, "  Add --check to have the cluster check it.")
	}
	return p, nil
}

// worthChecking reports whether a check could add something to a preview.
func worthChecking(p *adminv1.PreviewJobResponse) bool {
	switch preview.CheckState(p.GetCheckState()) {
	case preview.NotNeeded:
		return false
	case preview.Off:
		return p.GetCheckUnavailable() == ""
	default:
		return p.GetForbidden() == ""
	}
}

// checkedPreview has a job's cluster check a manifest, and returns the preview that has the result.
func (h *hub) checkedPreview(cmd *cobra.Command, job *flinkv1.Job, timeout time.Duration) (*adminv1.PreviewJobResponse, error) {
	return h.awaitCheck(cmd.Context(), job, timeout, func() {
		cmd.PrintErrf("Checking the new version of job/%s in its cluster\n", job.GetMetadata().GetName())
	})
}

func (h *hub) awaitCheck(ctx context.Context, job *flinkv1.Job, timeout time.Duration, began func()) (*adminv1.PreviewJobResponse, error) {
	if timeout <= 0 {
		return nil, usagef("--timeout %s: must be greater than 0", timeout)
	}
	name, deadline := job.GetMetadata().GetName(), time.Now().Add(timeout)
	started, err := h.jobs.CheckJob(ctx, adminv1.CheckJobRequest_builder{Job: job, NotAfter: timestamppb.New(deadline), AnyJob: true}.Build())
	if err != nil {
		return nil, h.explain(ctx, err)
	}
	began()
	for {
		p, err := h.jobs.PreviewJob(ctx, adminv1.PreviewJobRequest_builder{Job: job}.Build())
		switch {
		case err == nil && (started.GetId() == "" || p.GetCheck().GetDone()):
			return p, nil
		case err != nil && (!passing(err) || time.Now().After(deadline)):
			return nil, h.explain(ctx, err)
		case time.Now().After(deadline):
			return nil, exitf(ExitTimeout, "timed out after %s waiting for job/%s to be checked: try again with a longer --timeout", timeout, name)
		case err == nil && !p.HasCheck():
			return nil, exitf(ExitError, "the check of job/%s ended without an answer, because the job changed or the hub restarted: try again", name)
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(checkPollEvery):
		}
	}
}

func sayChanges(cmd *cobra.Command, name string, p *adminv1.PreviewJobResponse) {
	would := map[string]string{"created": "would be created", "configured": "would change", "unchanged": "would not change"}
	say(cmd, "job/%s %s", name, would[p.GetResult()])
	for _, c := range p.GetChanges() {
		if c.GetDiff() == "" {
			say(cmd, "  %s: %s -> %s", c.GetField(), orNone(oneLine(c.GetBefore())), orNone(oneLine(c.GetAfter())))
			continue
		}
		say(cmd, "  %s:", c.GetField())
		for line := range strings.Lines(c.GetDiff()) {
			say(cmd, "    %s", strings.TrimSuffix(line, "\n"))
		}
	}
}

func sayEffects(cmd *cobra.Command, p *adminv1.PreviewJobResponse) {
	for _, e := range p.GetEffects() {
		if slices.Contains(p.GetWarnings(), e) {
			e = "Warning: " + e
		}
		say(cmd, "  %s", inContext(cmd, e))
	}
}

// previewRestart shows what a restart would do.
func (h *hub) previewRestart(cmd *cobra.Command, r *adminv1.RestartJobRequest) error {
	resp, err := h.previews.PreviewAction(cmd.Context(), adminv1.PreviewActionRequest_builder{
		Tenant: r.GetTenant(), Name: r.GetName(), Action: "restart", From: r.GetFrom(), Empty: r.GetEmpty(), NoSavepoint: r.GetNoSavepoint(),
	}.Build())
	switch {
	case unknownCall(err):
		return exitf(ExitError, "the hub at %s is too old to show a restart beforehand: upgrade it", h.server)
	case err != nil:
		return err
	}
	p := resp.GetPreview()
	would := "would restart"
	if action := preview.Action(p.GetAction()); action == preview.Nothing || action == preview.Refuse {
		would = "would not restart"
	}
	say(cmd, "job/%s %s", r.GetName(), would)
	sayEffects(cmd, p)
	if p.GetForbidden() != "" {
		return exitf(ExitUsage, "job/%s: %s", r.GetName(), oneLine(p.GetForbidden()))
	}
	return nil
}

// sayNotes shows what the hub added to its answer to a change.
func sayNotes(cmd *cobra.Command, notes []string) {
	for _, note := range notes {
		say(cmd, "  %s", inContext(cmd, note))
	}
}
