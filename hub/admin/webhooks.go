package admin

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	summaries "github.com/waterwheel-io/waterwheel/internal/summary"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Webhooks manages the webhooks of tenants: see notify.Service.
type Webhooks interface {
	Create(ctx context.Context, who string, want store.Webhook, url string) (w store.Webhook, secret string, err error)
	Delete(ctx context.Context, who, tenant, name string) error
	Test(ctx context.Context, who, tenant, name string) (store.Delivery, error)
}

// CreateWebhook implements WebhookService.
func (s *service) CreateWebhook(ctx context.Context, req *adminv1.CreateWebhookRequest) (*adminv1.CreateWebhookResponse, error) {
	tenant, err := tenantOf(new(s.cfg.Store.View()), req.GetTenant())
	if err != nil {
		return nil, err
	}
	want := store.Webhook{Tenant: tenant, Name: req.GetName(), Format: req.GetFormat(), Events: req.GetEvents()}
	w, secret, err := s.cfg.Webhooks.Create(ctx, whoIs(ctx), want, req.GetUrl())
	if err != nil {
		return nil, err
	}

	return adminv1.CreateWebhookResponse_builder{Webhook: showWebhook(w), Secret: secret}.Build(), nil
}

// ListWebhooks implements WebhookService.
func (s *service) ListWebhooks(_ context.Context, req *adminv1.ListWebhooksRequest) (*adminv1.ListWebhooksResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := tenantOf(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}
	var items []*adminv1.Webhook
	for _, w := range view.WebhooksOf(tenant) {
		items = append(items, showWebhook(w))
	}

	return adminv1.ListWebhooksResponse_builder{Items: items}.Build(), nil
}

// DeleteWebhook implements WebhookService.
func (s *service) DeleteWebhook(ctx context.Context, req *adminv1.DeleteWebhookRequest) (*adminv1.DeleteWebhookResponse, error) {
	tenant, err := tenantOf(new(s.cfg.Store.View()), req.GetTenant())
	if err != nil {
		return nil, err
	}
	if err := s.cfg.Webhooks.Delete(ctx, whoIs(ctx), tenant, req.GetName()); err != nil {
		return nil, err
	}

	return new(adminv1.DeleteWebhookResponse), nil
}

// TestWebhook implements WebhookService.
func (s *service) TestWebhook(ctx context.Context, req *adminv1.TestWebhookRequest) (*adminv1.TestWebhookResponse, error) {
	tenant, err := tenantOf(new(s.cfg.Store.View()), req.GetTenant())
	if err != nil {
		return nil, err
	}
	d, err := s.cfg.Webhooks.Test(ctx, whoIs(ctx), tenant, req.GetName())
	if err != nil {
		return nil, err
	}

	return adminv1.TestWebhookResponse_builder{Delivery: showDelivery(d)}.Build(), nil
}

func showWebhook(w store.Webhook) *adminv1.Webhook {
	return adminv1.Webhook_builder{
		Tenant: w.Tenant, Name: w.Name, Origin: w.Origin, Format: w.Format, Events: w.Events, CreatedAt: stamp(w.CreatedAt), CreatedBy: w.CreatedBy,
		LastDelivery: showDelivery(w.Last), Waiting: clamp(w.Waiting()), GivenUp: w.GivenUp,
	}.Build()
}

func showDelivery(d store.Delivery) *adminv1.WebhookDelivery {
	if d.At.IsZero() {
		return nil
	}

	return adminv1.WebhookDelivery_builder{At: stamp(d.At), EventId: d.EventID, EventType: d.EventType, Delivered: d.Delivered, Result: d.Result}.Build()
}

// JobSummary is what viewers see of a job, as far as its events need it: see notify.Summary.
type JobSummary struct {
	Reason, Message string
	Critical        bool
	Live, Stale     bool
	Works           bool
	Recorded        int32
}

// Summaries returns a func for one look at the jobs of a view. It leaves out the warnings about a job that is ready.
func Summaries(cfg Config, view *store.View) func(store.Job) JobSummary {
	s, live := (&service{cfg: cfg}).once(), map[string]bool{}

	return func(job store.Job) JobSummary {
		a, _ := view.Assignment(job.UID)
		row, _ := cfg.Store.Status(job.UID)
		if live[a.ClusterUID] && row.Term == a.Term && job.Unclear == "" && !job.Moving() && row.Status.Condition(flink.ConditionReady).Status == flink.True {
			return JobSummary{Live: true, Works: true} // most jobs are, and showing one takes much longer
		}
		status := s.showAs(view, job, true).GetStatus()
		sum := status.GetSummary()
		live[a.ClusterUID] = status.GetFreshness() == Live

		return JobSummary{
			Reason: sum.GetReason(), Message: sum.GetMessage(), Critical: sum.GetSeverity() == summaries.Critical,
			Live: status.GetFreshness() == Live, Stale: status.GetFreshness() == Stale,
			Works:    sum.GetUpToDate() || sum.GetCurrent() && status.GetState() == string(flink.Running),
			Recorded: status.GetRecordedGeneration() + status.GetRecordedRestart(),
		}
	}
}
