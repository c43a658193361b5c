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

// ListJobVersions implements JobService.
func (s *service) ListJobVersions(_ context.Context, req *adminv1.ListJobVersionsRequest) (*adminv1.ListJobVersionsResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	versions, err := s.cfg.Store.SpecHistory(job.UID)
	if err != nil {
		return nil, err
	}
	for _, v := range []*flink.Version{job.Fallback.Running, job.Fallback.Good} { // the job keeps them when the history is trimmed
		if v != nil && len(versions) > 0 && v.Generation < versions[0].Generation {
			versions = slices.Insert(versions, 0, store.SpecVersion{Generation: v.Generation, Spec: v.Spec})
		}
	}
	activity, err := s.cfg.Store.Activity(job.UID)
	if err != nil {
		return nil, err
	}
	items := make([]*adminv1.JobVersion, len(versions))
	for i, v := range versions {
		var changes []*adminv1.FieldChange
		if i > 0 {
			before := versions[i-1].Spec
			changes = withLines(fieldChanges(flink.Changes(before, v.Spec)), preview.LineChanges(before, v.Spec))
		}
		items[i] = adminv1.JobVersion_builder{
			Generation: v.Generation, ChangedAt: stamp(v.At), ChangedBy: v.By, Changes: changes, Spec: wire.SpecToProto(v.Spec),
			Refusal: string(activity.Timeline.RefusalOf(v.Generation, job.Job)),
		}.Build()
	}

	return adminv1.ListJobVersionsResponse_builder{Items: items}.Build(), nil
}

func fieldChanges(changes []flink.Change) []*adminv1.FieldChange {
	out := make([]*adminv1.FieldChange, len(changes))
	for i, c := range changes {
		out[i] = adminv1.FieldChange_builder{Field: c.Field, Before: c.Before, After: c.After}.Build()
	}

	return out
}
