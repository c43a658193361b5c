package admin

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// AcknowledgeSkippedRows implements FindingService.
func (s *service) AcknowledgeSkippedRows(ctx context.Context, req *adminv1.AcknowledgeSkippedRowsRequest) (*adminv1.AcknowledgeSkippedRowsResponse, error) {
	tenant := orDefault(req.GetTenant())
	skips, err := s.cfg.Jobs.AcknowledgeSkips(ctx, whoIs(ctx), tenant, req.GetName())
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}

	return adminv1.AcknowledgeSkippedRowsResponse_builder{Acknowledged: wire.FindingsToProto(skips)}.Build(), nil
}

func (s *service) lastReported(job store.Job) flink.Status {
	row, _ := s.cfg.Store.Status(job.UID)

	return s.cfg.Claims.WithShared(job, row.Status)
}
