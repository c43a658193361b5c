package admin

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// ListSnapshots implements JobService.
func (s *service) ListSnapshots(_ context.Context, req *adminv1.ListSnapshotsRequest) (*adminv1.ListSnapshotsResponse, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	row, _ := s.cfg.Store.Status(job.UID)
	resp := adminv1.ListSnapshotsResponse_builder{DefaultKeep: job.DefaultKeep, DefaultIndependent: job.DefaultIndependent}
	if i := row.Status.Inventory; !i.At.IsZero() || i.Trouble != "" || i.Scrub != (flink.Scrub{}) {
		i.Stored = slices.DeleteFunc(slices.Clone(i.Stored), func(part flink.Stored) bool { return isLeftByCheck(part, row.Status.Run) })
		resp.Inventory = wire.InventoryToProto(i)
	}
	if s.cfg.Jobs != nil {
		resp.CanExportPlain = true
		for _, e := range s.cfg.Jobs.PlainExports(job.UID) {
			resp.PlainExports = append(resp.PlainExports, adminv1.PlainExport_builder{Id: e.ID, Ended: e.Done, Written: e.Passed, Refused: e.Message}.Build())
		}
	}

	return resp.Build(), nil
}

// isLeftByCheck reports whether a part is the empty directory of a run that came up beside the job's own, and has written nothing.
func isLeftByCheck(part flink.Stored, current int32) bool {
	run, isOfRun := part.RunOf("")

	return isOfRun && run.Run > current && part.Path == "" && part.Bytes == 0
}

// CreateSnapshot implements JobService.
func (s *service) CreateSnapshot(ctx context.Context, req *adminv1.CreateSnapshotRequest) (*adminv1.CreateSnapshotResponse, error) {
	tenant := orDefault(req.GetTenant())
	id, err := s.cfg.TakeSnapshot(ctx, whoIs(ctx), tenant, req.GetName(), moment(req.GetNotAfter()))
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.CreateSnapshotResponse_builder{Id: id}.Build(), nil
}

// ExportSnapshot implements JobService.
func (s *service) ExportSnapshot(ctx context.Context, req *adminv1.ExportSnapshotRequest) (*adminv1.ExportSnapshotResponse, error) {
	tenant := orDefault(req.GetTenant())
	if req.GetPlain() {
		return s.exportPlain(ctx, tenant, req)
	}
	id, err := s.cfg.ExportSnapshot(ctx, whoIs(ctx), tenant, req.GetName(), req.GetSnapshot(), req.GetTo(), moment(req.GetNotAfter()))
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.ExportSnapshotResponse_builder{Id: id}.Build(), nil
}

func (s *service) exportPlain(ctx context.Context, tenant string, req *adminv1.ExportSnapshotRequest) (*adminv1.ExportSnapshotResponse, error) {
	if s.cfg.Jobs == nil {
		return nil, Refusal{Kind: State, Text: "this hub cannot export for plain Flink: its Config has no Jobs"}
	}
	id, path, err := s.cfg.Jobs.ExportPlain(ctx, whoIs(ctx), tenant, req.GetName(), req.GetSnapshot(), req.GetTo(), moment(req.GetNotAfter()))
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.ExportSnapshotResponse_builder{Id: id, Path: path}.Build(), nil
}

// DeleteSnapshots implements JobService.
func (s *service) DeleteSnapshots(ctx context.Context, req *adminv1.DeleteSnapshotsRequest) (*adminv1.DeleteSnapshotsResponse, error) {
	tenant := orDefault(req.GetTenant())
	if err := s.cfg.DeleteSnapshots(ctx, whoIs(ctx), tenant, req.GetName(), req.GetSnapshots()); err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return &adminv1.DeleteSnapshotsResponse{}, nil
}

// PruneSnapshots implements JobService.
func (s *service) PruneSnapshots(ctx context.Context, req *adminv1.PruneSnapshotsRequest) (*adminv1.PruneSnapshotsResponse, error) {
	tenant, prune := orDefault(req.GetTenant()), flink.Prune{Keep: req.GetKeep(), DryRun: req.GetDryRun()}
	id, err := s.cfg.PruneSnapshots(ctx, whoIs(ctx), tenant, req.GetName(), prune, moment(req.GetNotAfter()))
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.PruneSnapshotsResponse_builder{Id: id}.Build(), nil
}

// moment is a time that may be left out.
func moment(p *timestamppb.Timestamp) time.Time {
	if !p.IsValid() {
		return time.Time{}
	}

	return p.AsTime()
}
