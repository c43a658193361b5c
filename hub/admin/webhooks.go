package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/notify"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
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
	if i := slices.IndexFunc(req.GetEvents(), notify.IsHubEvent); i >= 0 && !callerIn(ctx).Holds(access.Admin, access.Hub) {
		return nil, fmt.Errorf("%w: events: only an admin of the hub can ask for %s; token.expiring has the tenant's tokens", ErrDenied, req.GetEvents()[i])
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
	Slots, SlotsKey string
	MayPass         bool
}

// Reports returns a func for one look at the jobs of a view. They are told as to an operator of their tenant.
func Reports(cfg Config, view *store.View) func(store.Job) (report.Report, report.Freshness) {
	s := (&service{cfg: cfg}).once()

	return func(job store.Job) (report.Report, report.Freshness) {
		known := s.gather(view, job, report.Rights{Operator: true})
		known.Status.Transitions = nil

		return known.report(job), known.Cluster.Freshness
	}
}

// Summaries is Reports for webhooks. A stop that may pass by itself is not critical yet.
func Summaries(cfg Config, view *store.View) func(store.Job) JobSummary {
	reportOf := Reports(cfg, view)

	return func(job store.Job) JobSummary {
		r, freshness := reportOf(job)
		sum := JobSummary{
			Reason: r.Reason, Critical: r.Severity == report.Critical && !r.MayPass, Live: freshness == report.Live, Stale: freshness == report.Stale,
			Works: r.UpToDate || r.Current && r.Status.State == flink.Running, Recorded: r.Status.RecordedGeneration + r.Status.RecordedRestart,
			Slots: r.Slots, SlotsKey: r.SlotsKey, MayPass: r.MayPass,
		}
		if r.Reason != "" {
			sum.Message = r.Message()
		}

		return sum
	}
}
