package notify

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/internal/expiry"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	lookEvery = 5 * time.Second
	pace      = time.Second // between two events for one webhook; Slack takes no more
)

var retries = run.Backoff{Min: 5 * time.Second, Max: 5 * time.Minute}

// Deps is what a Service is given. All but Network and Expiry is required.
type Deps struct {
	Store *store.Store
	Key   Key
	Hub   string // its trust domain
	// Summaries returns a func for one look at the jobs of a view.
	Summaries func(*store.View) func(store.Job) Summary
	Contact   func(clusterUID string) Contact
	Network   Network
	Expiry    *expiry.Tracker
	Registry  prometheus.Registerer
	Logger    *slog.Logger
}

// Service manages webhooks, and delivers their events while Run runs.
type Service struct {
	deps    Deps
	sender  *sender
	started time.Time

	looking          sync.Mutex           // held from a look at a tenant until it is saved
	sightings        map[string]sightings // by tenant; guarded by looking
	sending, testing sync.Map             // ids of webhooks

	events, attempts *prometheus.CounterVec
}

// New checks the configuration and reads its files.
func New(cfg Config, deps Deps) (*Service, error) {
	sender, err := newSender(cfg, deps.Network, deps.Key, deps.Hub)
	if err != nil {
		return nil, err
	}
	s := &Service{
		deps: deps, sender: sender, started: time.Now(), sightings: map[string]sightings{},
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "waterwheel_hub_webhook_events_total", Help: "Events of tenants that have a webhook, by type.",
		}, []string{"type"}),
		attempts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "waterwheel_hub_webhook_attempts_total", Help: "Attempts to deliver an event, by outcome: delivered, failed or given_up.",
		}, []string{"outcome"}),
	}
	for _, o := range []outcome{delivered, failed, givenUp} {
		s.attempts.WithLabelValues(string(o))
	}
	deps.Registry.MustRegister(s.events, s.attempts, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "waterwheel_hub_webhook_waiting_events", Help: "Events that are not delivered yet.",
	}, func() (n float64) {
		for _, w := range deps.Store.View().Webhooks() {
			n += float64(w.Waiting())
		}

		return n
	}))

	return s, nil
}

// Run looks for events and delivers them until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	var senders sync.WaitGroup
	defer senders.Wait()
	for {
		var tenants []string
		for _, w := range s.deps.Store.View().Webhooks() {
			tenants = append(tenants, w.Tenant)
		}
		for _, tenant := range slices.Compact(tenants) {
			if err := s.announce(ctx, tenant); err != nil && ctx.Err() == nil {
				s.deps.Logger.Error("events for webhooks cannot be saved yet", telemetry.KeyTenant, tenant, telemetry.Err(err))
			}
		}
		for _, w := range s.deps.Store.View().Webhooks() {
			if len(w.Queue) == 0 {
				continue
			}
			if _, busy := s.sending.LoadOrStore(w.ID, true); !busy {
				senders.Go(func() {
					defer s.sending.Delete(w.ID)
					s.drain(ctx, w)
				})
			}
		}
		if !wait(ctx, lookEvery) {
			return nil
		}
	}
}

func wait(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// drain delivers the events of a webhook in order, until it has none or is deleted.
func (s *Service) drain(ctx context.Context, of store.Webhook) {
	for failures := 0; ; {
		w, _ := s.deps.Store.View().Webhook(of.Tenant, of.Name)
		if w.ID != of.ID || len(w.Queue) == 0 {
			return
		}
		a := s.sender.send(ctx, w, w.Queue[0])
		if !a.Delivered && ctx.Err() != nil {
			return // the hub stops, which is no fault of the receiver
		}
		_, result := afterAttempt(w, a)
		s.attempts.WithLabelValues(string(result)).Inc()
		if result == givenUp || result == failed && failures == 0 {
			s.deps.Logger.Warn("a webhook did not get an event", telemetry.KeyTenant, w.Tenant, "webhook", w.Name, telemetry.KeyAddr, w.Origin,
				telemetry.KeyOutcome, result, telemetry.KeyError, a.Result)
		}
		for s.saveAttempt(ctx, w, a) != nil { // sending again would not help
			if !wait(ctx, lookEvery) {
				return
			}
		}
		pause := pace
		if result == failed {
			pause = retries.Next(failures, rand.Float64())
			failures++
		} else {
			failures = 0
		}
		if !wait(ctx, max(pause, a.retryAfter)) {
			return
		}
	}
}

// saveAttempt also writes while the hub stops, so that the next one does not repeat a delivery.
func (s *Service) saveAttempt(ctx context.Context, of store.Webhook, a attempt) error {
	_, err := s.deps.Store.Write(context.WithoutCancel(ctx), auditOf(byHub, "webhook.deliver", of), func(t *store.Txn) error {
		if w, _ := t.Webhook(of.Tenant, of.Name); w.ID == of.ID && len(w.Queue) > 0 && w.Queue[0].ID == a.EventID {
			w, result := afterAttempt(w, a)
			t.PutWebhook(w)
			t.Note(fmt.Sprintf("%s %s %s: %s", a.EventType, a.EventID, result, a.Result))
		}

		return nil
	})

	return err
}

func auditOf(who, verb string, w store.Webhook) store.Audit {
	return store.Audit{Who: who, Verb: verb, Object: "webhook/" + w.Tenant + "/" + w.Name, Tenant: w.Tenant}
}
