package admin

import (
	"context"
	"fmt"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"
	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// MaxJobs bounds the jobs of one ApplyJobs.
const MaxJobs = 500

// tenantJobsAtOnce bounds the writes of a tenant's call that the write of another tenant can wait behind.
const tenantJobsAtOnce = 16

// ApplyJobs implements JobService. The jobs are applied side by side, so that the store saves them together.
func (s *service) ApplyJobs(ctx context.Context, req *adminv1.ApplyJobsRequest) (*adminv1.ApplyJobsResponse, error) {
	if faults := checkTogether(req.GetJobs()); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	answers := make([]*adminv1.ApplyJobsAnswer, len(req.GetJobs()))
	var all errgroup.Group
	if !ofHub(callerIn(ctx)) {
		all.SetLimit(tenantJobsAtOnce)
	}
	for i, job := range req.GetJobs() {
		all.Go(func() error {
			applied, err := s.applyIfPermitted(ctx, adminv1.ApplyJobRequest_builder{Job: job}.Build())
			answer := adminv1.ApplyJobsAnswer_builder{Applied: applied}
			if err != nil {
				wire := s.wireError(err)
				s.logRefusal(ctx, "ApplyJobs", callerIn(ctx), wire, err)
				answer.Refusal = refusalToProto(wire)
			}
			answers[i] = answer.Build()

			return nil
		})
	}
	_ = all.Wait() // each answer has its own error

	return adminv1.ApplyJobsResponse_builder{Answers: answers}.Build(), nil
}

func (s *service) applyIfPermitted(ctx context.Context, req *adminv1.ApplyJobRequest) (*adminv1.ApplyJobResponse, error) {
	if err := s.permit(adminv1connect.JobServiceApplyJobProcedure, callerIn(ctx), req); err != nil {
		return nil, err
	}

	return s.ApplyJob(ctx, req)
}

// checkTogether is what is wrong with jobs only because they are applied together.
func checkTogether(jobs []*flinkv1.Job) []flink.Fault {
	if n := len(jobs); n == 0 || n > MaxJobs {
		return []flink.Fault{{Field: "jobs", Value: fmt.Sprint(n), Remedy: fmt.Sprintf("must be 1 to %d jobs", MaxJobs)}}
	}
	var faults []flink.Fault
	seen := map[string]int{}
	for i, j := range jobs {
		name := orDefault(j.GetMetadata().GetTenant()) + "/" + j.GetMetadata().GetName()
		if first, ok := seen[name]; ok {
			faults = append(faults, flink.Fault{
				Field: fmt.Sprintf("jobs[%d]", i), Value: name, Remedy: fmt.Sprintf("is the same job as jobs[%d]: apply it once", first),
			})
			continue
		}
		seen[name] = i
	}

	return faults
}

func refusalToProto(e *connect.Error) *adminv1.Refusal {
	out := adminv1.Refusal_builder{Code: e.Code().String(), Message: e.Message()}
	for _, d := range e.Details() {
		if m, err := connectproto.UnmarshalErrorDetail(d); err == nil {
			if bad, ok := m.(*adminv1.BadFields); ok {
				out.Fields = append(out.Fields, bad.GetFields()...)
			}
		}
	}

	return out.Build()
}
