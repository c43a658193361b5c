package rehearsals

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Agent is what is known of a cluster's agent.
type Agent struct {
	Connected     bool
	Features      uint64
	FlinkVersions []string
	Tenants       flink.Served
	Policy        *policy.Owner // nil: not reported yet
}

// Config of a Service.
type Config struct {
	Store *store.Store
	Agent func(clusterUID string) Agent
	// Targets gives, by the uid of each cluster, the tenants whose jobs can fail over to it.
	Targets func() map[string][]string
	// Versions gives the Flink versions of those jobs, by cluster and tenant. Nil: weekly rehearsals use the newest.
	Versions func() map[string]map[string][]string
	// Encode gives the bytes of an order, which have the version Schema.
	Encode func(flink.Order) ([]byte, error)
	Schema int32
	Logger *slog.Logger
}

// Service runs rehearsals. Make one with New.
type Service struct {
	cfg     Config
	started time.Time
	wake    chan struct{} // a rehearsal has begun; size 1

	mu        sync.Mutex // guards the two below
	targets   map[string][]string
	targetsAt time.Time
}

// New makes a Service. Rehearsals go on only while Run does.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, started: time.Now(), wake: make(chan struct{}, 1)}
}

// Run continues the rehearsals that are under way, also those of an earlier life of the hub, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	weekly := time.NewTicker(time.Minute)
	defer weekly.Stop()
	for {
		var soon <-chan time.Time
		isBusy, err := s.continueAll(ctx)
		if isBusy {
			soon = time.After(time.Second)
		}
		s.logFailure(ctx, err)
		select {
		case <-ctx.Done():
			return nil
		case <-weekly.C:
			s.logFailure(ctx, s.startDue(ctx))
		case <-s.wake:
		case <-soon:
		}
	}
}

func (s *Service) logFailure(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.cfg.Logger.Warn("a rehearsal cannot continue yet", telemetry.Err(err))
	}
}

func (s *Service) continueAll(ctx context.Context) (isBusy bool, err error) {
	view := s.cfg.Store.View()
	for _, r := range view.Rehearsals("") {
		switch c, _ := view.Cluster(r.ClusterUID); {
		case command.IsRemoved(c):
			err = errors.Join(err, s.forget(ctx, c, r))
		case r.IsUnderWay() && !c.Awaited(): // a restored hub gives no orders before it knows the cluster's
			isBusy, err = true, errors.Join(err, s.continueOne(ctx, &view, r))
		}
	}
	return isBusy, err
}

// NoteGone saves the last status of a rehearsal's job, which the store drops with the order. It ignores other jobs.
func (s *Service) NoteGone(ctx context.Context, clusterUID, jobUID string) error {
	view := s.cfg.Store.View()
	for _, r := range view.Rehearsals(clusterUID) {
		if r.UID == jobUID {
			return s.continueOne(ctx, &view, r)
		}
	}
	return nil
}

func (s *Service) continueOne(ctx context.Context, view *store.View, r rehearsal.Rehearsal) error {
	c, _ := view.Cluster(r.ClusterUID)
	order, hasOrder := view.Order(c.UID, r.UID)
	reported, _ := s.cfg.Store.StatusOf(c.UID, r.UID)
	facts := rehearsal.Facts{
		Status: reported.Status, HasOrder: hasOrder, IsDeleted: order.Deleted,
		Connected: s.cfg.Agent(c.UID).Connected, HubStarted: s.started, Now: time.Now().UTC().Round(0),
	}
	if reported.Nack != nil {
		facts.Refusal = reported.Nack.Text
	}
	next := rehearsal.Next(r, facts)
	if reflect.DeepEqual(next, r) {
		return nil
	}
	audit := store.Audit{Who: "hub", Verb: "rehearsal.continue", Object: c.Name, Tenant: r.Tenant, Detail: next.Message()}
	_, err := s.cfg.Store.Write(ctx, audit, func(t *store.Txn) error {
		if !reflect.DeepEqual(t.Rehearsal(c.UID, r.Tenant), r) {
			return nil // NoteGone or the deletion of its tenant came first
		}
		return s.save(t, c, next)
	})
	if err != nil {
		return fmt.Errorf("continue the rehearsal in cluster %s: %w", c.Name, err)
	}
	return nil
}

// save writes a rehearsal, and its order if that has changed.
func (s *Service) save(t *store.Txn, c store.Cluster, r rehearsal.Rehearsal) error {
	t.PutRehearsal(r)
	order := r.Order(c.Name)
	if order.Deleted {
		t.EndRehearsalJob(r)
		return nil
	}
	if sent, _ := t.Order(c.UID, r.UID); sent.Generation == order.Generation {
		return nil
	}
	body, err := s.cfg.Encode(order)
	if err != nil {
		return fmt.Errorf("encode the order: %w", err)
	}
	t.PutOrder(store.FeedRow{
		ClusterUID: c.UID, UID: r.UID, Generation: order.Generation, Term: order.Term, Body: body, Schema: s.cfg.Schema, Tenant: r.Tenant,
	})
	return nil
}

// forget drops the rehearsal of a removed cluster, whose agent can report nothing any more.
func (s *Service) forget(ctx context.Context, c store.Cluster, r rehearsal.Rehearsal) error {
	audit := store.Audit{Who: "hub", Verb: "rehearsal.forget", Object: c.Name, Tenant: r.Tenant}
	_, err := s.cfg.Store.Write(ctx, audit, func(t *store.Txn) error {
		t.DropOrder(c.UID, r.UID)
		t.DeleteRehearsal(r)
		return nil
	})
	return err
}
