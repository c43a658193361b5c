package admin

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/requests"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// WithdrawRequests implements RequestService.
func (s *service) WithdrawRequests(ctx context.Context, req *adminv1.WithdrawRequestsRequest) (*adminv1.WithdrawRequestsResponse, error) {
	if s.cfg.Jobs == nil {
		return nil, Refusal{Kind: State, Text: "this hub cannot withdraw requests: its Config has no Jobs"}
	}
	tenant := orDefault(req.GetTenant())
	job, ended, err := s.cfg.Jobs.Withdraw(ctx, whoIs(ctx), tenant, req.GetName(), req.GetId())
	if err != nil {
		return nil, s.withNear(err, tenant, req.GetName())
	}
	resp := adminv1.WithdrawRequestsResponse_builder{Job: s.show(ctx, job)}
	for _, i := range ended {
		resp.Withdrawn = append(resp.Withdrawn, i.ID.String())
	}

	return resp.Build(), nil
}

// requestsOf is zero for a job that does not exist.
func (s *service) requestsOf(view *store.View, job store.Job) requests.Facts {
	switch {
	case job.UID == "":
		return requests.Facts{}
	case s.cfg.Jobs == nil:
		return requests.Facts{Job: s.cfg.Store.WithHistory(view, job).Job}
	}

	return s.cfg.Jobs.RequestsOf(view, job)
}

// showRequests adds a job's history to its status, and its requests in words.
func showRequests(f requests.Facts, p *flinkv1.JobStatus) {
	var all []*flinkv1.JobRequest
	for _, r := range f.All() {
		all = append(all, flinkv1.JobRequest_builder{
			Id: r.ID.String(), Asks: requests.Asks(r.Intent), By: r.Who, At: stamp(r.At), Open: r.IsOpen(), Outcome: requests.OutcomeOf(r.Intent),
			Detail: r.Detail, Message: r.Message(), Withdrawable: r.Withdrawable, Unconfirmed: r.Unconfirmed,
		}.Build())
	}
	p.SetRequests(all)
	p.SetStateChangeUsedUp(f.IsUsedUp(f.Job.Spec.StateChange))
	if h := &f.Job.History; !h.Equal(&flink.History{}) {
		p.SetHistory(wire.HistoryToProto(h))
	}
}
