package admin

import (
	"context"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// PreviewAction implements PreviewService.
func (s *service) PreviewAction(ctx context.Context, req *adminv1.PreviewActionRequest) (*adminv1.PreviewActionResponse, error) {
	if s.cfg.Jobs == nil {
		return nil, Refusal{Kind: State, Text: "this hub cannot preview actions: its Config has no Jobs"}
	}
	tenant, name := orDefault(req.GetTenant()), req.GetName()
	var outcome preview.Outcome
	var err error
	switch req.GetAction() {
	case "restart":
		var from string
		from, err = startOf(adminv1.RestartJobRequest_builder{From: req.GetFrom(), Empty: req.GetEmpty(), NoSavepoint: req.GetNoSavepoint()}.Build())
		if err == nil {
			outcome, err = s.cfg.Jobs.PreviewRestart(ctx, tenant, name, from, req.GetNoSavepoint())
		}
	case "delete":
		outcome, err = s.cfg.Jobs.PreviewDelete(ctx, tenant, name, flink.DeletePolicy(req.GetPolicy()))
	case "move":
		outcome, err = s.cfg.Jobs.PreviewMove(ctx, tenant, name, req.GetCluster())
	default:
		return nil, badField("action", req.GetAction(), "must be restart, delete or move")
	}
	if err != nil {
		return nil, s.withNear(err, tenant, name)
	}

	return adminv1.PreviewActionResponse_builder{
		Preview: showPreview(Preview{Outcome: outcome, Effects: slices.Concat(outcome.Warnings, outcome.Effects)}),
	}.Build(), nil
}

func showPreview(p Preview) *adminv1.PreviewJobResponse {
	o := p.Outcome
	b := adminv1.PreviewJobResponse_builder{
		Result: p.Result, Changes: withLines(fieldChanges(p.Changes), p.Lines), Effects: p.Effects,
		Action: string(o.Action), Waits: o.Waits, Warnings: o.Warnings, Forbidden: o.Forbidden,
		CheckState: string(o.Check.State), CheckUnavailable: o.Check.Unavailable,
		Verdict: o.Verdict.Name, VerdictReason: o.Verdict.Reason,
	}
	if result := o.Check.Result; result.ID != "" {
		result.Message = result.Explanation()
		b.Check = wire.CheckToProto(result)
	}

	return b.Build()
}

// withLines gives the changes of texts their diffs.
func withLines(changes []*adminv1.FieldChange, lines map[string]string) []*adminv1.FieldChange {
	for _, c := range changes {
		c.SetDiff(lines[c.GetField()])
	}

	return changes
}

// obstacles say of a job that was just changed why its cluster will not follow now.
func (s *service) obstacles(job store.Job) []string {
	if s.cfg.Jobs == nil {
		return nil
	}

	return s.cfg.Jobs.Obstacles(job)
}
