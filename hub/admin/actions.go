package admin

import (
	"context"
	"maps"
	"strconv"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/choose"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// stateTries is how often the state is set again after somebody else changed the job at the same moment.
const stateTries = 3

// SuspendJob implements JobActionService.
func (s *service) SuspendJob(ctx context.Context, req *adminv1.SuspendJobRequest) (*adminv1.SuspendJobResponse, error) {
	applied, preview, err := s.setState(ctx, req.GetTenant(), req.GetName(), flink.StateSuspended, req.GetDryRun())
	if err != nil {
		return nil, err
	}

	return adminv1.SuspendJobResponse_builder{Applied: applied, Preview: preview}.Build(), nil
}

// ResumeJob implements JobActionService.
func (s *service) ResumeJob(ctx context.Context, req *adminv1.ResumeJobRequest) (*adminv1.ResumeJobResponse, error) {
	applied, preview, err := s.setState(ctx, req.GetTenant(), req.GetName(), flink.StateRunning, req.GetDryRun())
	if err != nil {
		return nil, err
	}

	return adminv1.ResumeJobResponse_builder{Applied: applied, Preview: preview}.Build(), nil
}

func (s *service) setState(ctx context.Context, tenant, name, state string, dry bool) (*adminv1.ApplyJobResponse, *adminv1.PreviewJobResponse, error) {
	for try := 1; ; try++ {
		have, err := s.jobNamed(ctx, tenant, name)
		if err != nil {
			return nil, nil, err
		}
		want := wire.Declared(have)
		want.GetSpec().SetState(state)
		if dry {
			preview, err := s.previewIfPermitted(ctx, want)

			return nil, preview, err
		}
		applied, err := s.applyIfPermitted(ctx, adminv1.ApplyJobRequest_builder{Job: want}.Build())
		if err == nil || try == stateTries || s.wireError(err).Code() != connect.CodeAborted {
			return applied, nil, err
		}
	}
}

func (s *service) jobNamed(ctx context.Context, tenant, name string) (*flinkv1.Job, error) {
	resp, err := s.GetJob(ctx, adminv1.GetJobRequest_builder{Tenant: tenant, Name: name}.Build())

	return resp.GetJob(), err
}

func (s *service) previewIfPermitted(ctx context.Context, want *flinkv1.Job) (*adminv1.PreviewJobResponse, error) {
	req := adminv1.PreviewJobRequest_builder{Job: want}.Build()
	if err := s.permit(adminv1connect.JobServicePreviewJobProcedure, callerIn(ctx), req); err != nil {
		return nil, err
	}

	return s.PreviewJob(ctx, req)
}

// RollBackJob implements JobActionService.
func (s *service) RollBackJob(ctx context.Context, req *adminv1.RollBackJobRequest) (*adminv1.RollBackJobResponse, error) {
	want, generation, err := s.rolledBack(ctx, req)
	if err != nil {
		return nil, err
	}
	ctx = store.AsRollback(ctx, orDefault(req.GetTenant()), req.GetName(), generation)
	applied, err := s.applyIfPermitted(ctx, adminv1.ApplyJobRequest_builder{Job: want}.Build())
	if err != nil {
		return nil, err
	}

	return adminv1.RollBackJobResponse_builder{Generation: generation, Applied: applied}.Build(), nil
}

// PlanRollback implements JobActionService.
func (s *service) PlanRollback(ctx context.Context, req *adminv1.PlanRollbackRequest) (*adminv1.PlanRollbackResponse, error) {
	want, generation, err := s.rolledBack(ctx, req)
	if err != nil {
		return nil, err
	}
	preview, err := s.previewIfPermitted(ctx, want)
	if err != nil {
		return nil, err
	}

	return adminv1.PlanRollbackResponse_builder{Generation: generation, Job: want, Preview: preview}.Build(), nil
}

type rollbackRequest interface {
	GetTenant() string
	GetName() string
	HasGeneration() bool
	GetGeneration() int32
}

// rolledBack is the manifest of a rollback, and the generation that it is from.
func (s *service) rolledBack(ctx context.Context, req rollbackRequest) (*flinkv1.Job, int32, error) {
	have, err := s.jobNamed(ctx, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, 0, err
	}
	versions, err := s.ListJobVersions(ctx, adminv1.ListJobVersionsRequest_builder{Tenant: req.GetTenant(), Name: req.GetName()}.Build())
	if err != nil {
		return nil, 0, err
	}
	var to *int32
	missing := State
	if req.HasGeneration() {
		to, missing = new(req.GetGeneration()), NotFound
	}
	want, generation, err := choose.Rollback(have, versions.GetItems(), to)
	if err != nil {
		return nil, 0, Refusal{Kind: missing, Text: err.Error()}
	}
	s.dropClosedValues(want, have.GetStatus())

	return want, generation, nil
}

// dropClosedValues has a job get the newest value of a secret in place of one that is no longer kept, or that the cluster
// of its next run cannot open.
func (s *service) dropClosedValues(want *flinkv1.Job, st *flinkv1.JobStatus) {
	view, cluster := s.cfg.Store.View(), st.GetCluster()
	if isFailingOver(st) {
		cluster = st.GetMove().GetTo()
	}
	c, _ := view.ClusterByName(cluster)
	maps.DeleteFunc(want.GetSpec().GetSecretVersions(), func(name string, number int32) bool {
		secret, exists := view.Secret(want.GetMetadata().GetTenant(), name)
		v, _ := secret.Version(number)

		return exists && !v.OpensIn(c)
	})
}

// PlanSnapshotPrune implements JobActionService.
func (s *service) PlanSnapshotPrune(ctx context.Context, req *adminv1.PlanSnapshotPruneRequest) (*adminv1.PlanSnapshotPruneResponse, error) {
	if req.GetKeep() < 0 {
		return nil, badField("keep", strconv.Itoa(int(req.GetKeep())), "must be at least 0")
	}
	listed, err := s.ListSnapshots(ctx, adminv1.ListSnapshotsRequest_builder{Tenant: req.GetTenant(), Name: req.GetName()}.Build())
	if err != nil {
		return nil, err
	}
	have := listed.GetInventory()
	if !have.HasReadAt() {
		return nil, Refusal{Kind: State, Text: "the state storage of job/" + req.GetName() + " was not read yet: try again when the job runs"}
	}
	names, bytes := choose.OldSnapshots(have, int(req.GetKeep()))

	return adminv1.PlanSnapshotPruneResponse_builder{Snapshots: names, Bytes: bytes, Unlisted: have.GetMore()}.Build(), nil
}

// PlanJobPrune implements JobActionService.
func (s *service) PlanJobPrune(ctx context.Context, req *adminv1.PlanJobPruneRequest) (*adminv1.PlanJobPruneResponse, error) {
	view := s.cfg.Store.View()
	q, err := newQuery(&view, callerIn(ctx), req.GetTenant(), "", nil)
	if err != nil {
		return nil, err
	}
	if q.selector, err = choose.ParseSelector(req.GetLabelSelector()); err != nil {
		return nil, badField("labelSelector", req.GetLabelSelector(), err.Error())
	}
	if q.selector.Empty() {
		return nil, badField("labelSelector", "", "is required, such as team=ads")
	}
	sheets, _ := s.once().sheets(q, false)
	picked, _ := q.pick(sheets)
	jobs := make([]*flinkv1.Job, len(picked))
	for i, e := range picked {
		jobs[i] = e.job
	}

	return choose.Undeclared(jobs, req.GetKeep()), nil
}
