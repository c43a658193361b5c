package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const maxWebhooks = 10 // of one tenant

// Kinds of refusal, beside *flink.Invalid.
var (
	ErrNotFound = errors.New("not found")
	ErrConflict = errors.New("refused")
)

// Create adds a webhook with the tenant, name, format and events of want, and returns its secret. The tenant exists.
func (s *Service) Create(ctx context.Context, who string, want store.Webhook, url string) (_ store.Webhook, secret string, _ error) {
	w := store.Webhook{Tenant: want.Tenant, Name: want.Name, ID: rand.Text(), Format: cmp.Or(want.Format, cloudEvents), CreatedBy: who}
	for _, typ := range want.Events {
		w.Events = append(w.Events, strings.TrimPrefix(typ, typePrefix))
	}
	w.Events = slices.Compact(slices.Sorted(slices.Values(w.Events)))
	origin, faults := s.checkURL(ctx, url)
	if faults = append(check(w), faults...); len(faults) > 0 {
		return w, "", &flink.Invalid{Faults: faults}
	}
	w.Origin, w.SealedURL = origin, s.deps.Key.seal(w, url)
	audit := auditOf(who, "webhook.create", w)
	audit.Detail = fmt.Sprintf("%s to %s, events: %s", w.Format, w.Origin, cmp.Or(strings.Join(w.Events, ", "), "all"))
	s.looking.Lock()
	defer s.looking.Unlock()
	past := s.look(w.Tenant)
	_, err := s.deps.Store.Write(context.WithoutCancel(ctx), audit, func(t *store.Txn) error { // the next look must see it
		if _, exists := t.Webhook(w.Tenant, w.Name); exists {
			return fmt.Errorf("%w: tenant %s has a webhook %s already: delete it first, or use another name", ErrConflict, w.Tenant, w.Name)
		}
		if len(t.WebhooksOf(w.Tenant)) >= maxWebhooks {
			return fmt.Errorf("%w: tenant %s has %d webhooks, which is the limit: delete one first", ErrConflict, w.Tenant, maxWebhooks)
		}
		past.save(t) // before the new webhook exists, so it gets none of that
		w.CreatedAt = t.Now()
		t.PutWebhook(w)

		return nil
	})
	if err != nil {
		return store.Webhook{}, "", err
	}

	return w, s.deps.Key.shownSecret(w), nil
}

func check(w store.Webhook) []flink.Fault {
	faults := flink.ValidateTenant("name", w.Name) // names have one form
	if len(faults) > 0 && strings.Contains(w.Name, "/") {
		faults[0].Value = "" // it may be the URL
	}
	if w.Format != cloudEvents && w.Format != slack {
		faults = append(faults, flink.Fault{Field: "format", Value: cut(w.Format, 40), Remedy: "must be cloudevents or slack"})
	}
	if i := slices.IndexFunc(w.Events, func(typ string) bool { return !slices.Contains(eventTypes, typ) }); i >= 0 {
		faults = append(faults, flink.Fault{Field: "events", Value: cut(w.Events[i], 40), Remedy: "must be one of " + strings.Join(eventTypes, ", ")})
	}

	return faults
}

func (s *Service) checkURL(ctx context.Context, url string) (origin string, _ []flink.Fault) {
	o, err := parseURL(url)
	if err != nil {
		return "", []flink.Fault{{Field: "url", Remedy: err.Error()}}
	}
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	if _, err := s.sender.policy.addresses(ctx, o, s.sender.Lookup); err != nil {
		return "", []flink.Fault{{Field: "url", Value: o.String(), Remedy: err.Error()}}
	}

	return o.String(), nil
}

// Delete drops a webhook with its queue.
func (s *Service) Delete(ctx context.Context, who, tenant, name string) error {
	_, err := s.deps.Store.Write(ctx, auditOf(who, "webhook.delete", store.Webhook{Tenant: tenant, Name: name}), func(t *store.Txn) error {
		w, err := find(t.WebhooksOf(tenant), tenant, name)
		if err != nil {
			return err
		}
		t.DeleteWebhook(tenant, name)
		t.Note(fmt.Sprintf("to %s, waiting events: %d", w.Origin, w.Waiting()))

		return nil
	})

	return err
}

// Test sends a webhook one event, ahead of its queue and without retries.
func (s *Service) Test(ctx context.Context, who, tenant, name string) (store.Delivery, error) {
	of, err := find(s.deps.Store.View().WebhooksOf(tenant), tenant, name)
	if err != nil {
		return store.Delivery{}, err
	}
	if _, busy := s.testing.LoadOrStore(of.ID, true); busy {
		return store.Delivery{}, fmt.Errorf("%w: another test of webhook %s is running: try again in %s", ErrConflict, name, attemptLimit)
	}
	defer s.testing.Delete(of.ID)
	ctx = context.WithoutCancel(ctx) // a caller that hangs up must not avoid the audit record
	a := s.sender.send(ctx, of, store.Event{ID: digest(rand.Text()), Type: testEvent, At: time.Now(), By: who})
	audit := auditOf(who, "webhook.test", of)
	audit.Detail = a.Result
	_, err = s.deps.Store.Write(ctx, audit, func(t *store.Txn) error {
		if w, _ := t.Webhook(tenant, name); w.ID == of.ID {
			w.Last = a.Delivery
			t.PutWebhook(w)
		}

		return nil
	})

	return a.Delivery, err
}

func find(all []store.Webhook, tenant, name string) (store.Webhook, error) {
	var names []string
	for _, w := range all {
		if w.Name == name {
			return w, nil
		}
		names = append(names, w.Name)
	}
	if strings.Contains(name, "/") { // it may be the URL
		return store.Webhook{}, fmt.Errorf("webhook %w in tenant %s: use its name from `waterwheel webhook list`", ErrNotFound, tenant)
	}

	return store.Webhook{}, fmt.Errorf("webhook %.50q %w in tenant %s%s", name, ErrNotFound, tenant, flink.Meant(name, names))
}
