package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/route"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	followEvery = 200 * time.Millisecond
	// lingerFor is how long a replica that stops still forwards, because a load balancer learns of that late.
	lingerFor = 5 * time.Second
	// successorWithin is how long it waits for another leader to forward to.
	successorWithin = 1500 * time.Millisecond
)

// Replica is one process of a hub on PostgreSQL. While it has the lease it runs a Hub. Otherwise it keeps the store in memory,
// and forwards its connections to the leader. Run it once.
type Replica struct {
	cfg  Config
	deps Deps
	db   *postgres.DB
	rows *store.Replica
	self postgres.Addresses

	ports
	agents, people *route.Port
	metrics        *replicaMetrics
	ready          atomic.Bool

	failingSince time.Time                    // zero: the last look at the database worked
	writeFailed  bool                         // as a leader or a candidate. Reads then do not prove that the database works
	outage       atomic.Pointer[store.Outage] // what callers are told while it refuses
	refusing     func()                       // ends the answers of a replica without a leader; nil: it gives none
	said         string                       // the last message about its role
}

// NewReplica reads the keys in cfg.Dir and binds the ports. It does not need the database yet.
func NewReplica(ctx context.Context, cfg Config, deps Deps) (*Replica, error) {
	db, keys, err := openDatabase(ctx, cfg)
	if err != nil {
		return nil, err
	}
	r := &Replica{cfg: cfg, deps: deps, db: db, rows: store.NewReplica(db, keys, deps.Logger), metrics: newReplicaMetrics(deps.Registry)}
	if err = r.bind(ctx, cfg, deps, r.whyNotReady); err == nil {
		r.self, err = cfg.Database.addresses(r.agentsPort.Addr(), r.peoplePort.Addr())
	}
	if err != nil {
		db.Close()

		return nil, errors.Join(err, r.unbind())
	}
	r.agents, r.people = route.New(r.agentsPort), route.New(r.peoplePort)

	return r, nil
}

func (r *Replica) whyNotReady() error {
	if !r.ready.Load() {
		return errors.New("the store is not loaded, or the replica stops")
	}

	return nil
}

// Run serves until ctx ends; a leader then hands over. It fails only if trying again cannot help.
func (r *Replica) Run(ctx context.Context) error {
	defer r.db.Close()
	defer context.AfterFunc(ctx, func() { r.ready.Store(false) })()
	open, closePorts := context.WithCancel(context.WithoutCancel(ctx))
	defer closePorts()
	tasks := []run.Task{
		{Name: "agents", Run: r.agents.Run},
		{Name: "admins", Run: r.people.Run},
		{Name: "replica", Run: func(failed context.Context) error {
			running, stop := context.WithCancel(failed)
			defer stop()
			defer context.AfterFunc(ctx, stop)()
			defer r.stopRefusing()
			if err := r.take(running); err != nil {
				return err
			}
			r.linger(failed)
			closePorts()

			return nil
		}},
	}
	var follow []run.Task
	r.deps.workload, follow = newWorkload(r.cfg, r.deps)
	tasks = append(tasks, follow...)
	for _, s := range r.watch {
		tasks = append(tasks, run.Task{Name: "telemetry", Run: s.Run})
	}

	return errors.Join(run.Tasks(open, tasks...), r.unbind())
}

// take follows the database and leads when nobody does, until ctx ends.
func (r *Replica) take(ctx context.Context) error {
	for ctx.Err() == nil {
		vacant, err := r.follow(ctx)
		if err == nil && !r.ready.Load() {
			r.ready.Store(ctx.Err() == nil)
		}
		if errors.Is(err, store.ErrOtherHub) {
			return fmt.Errorf("%w than those in %s: use that hub's keys, or an empty database", err, r.cfg.Dir)
		}
		if err == nil && !vacant {
			vacant = r.deposeUnaware(ctx)
		}
		if vacant {
			if err := r.lead(ctx); err != nil {
				return err
			}
		}
		pause(ctx, followEvery)
	}

	return nil
}

// deposeUnaware makes room for this replica, if it alone knows what the database has lost.
func (r *Replica) deposeUnaware(ctx context.Context) (vacant bool) {
	if deposed, err := r.rows.DeposeUnaware(ctx); !deposed || err != nil {
		return false // the next look at the database has that error too
	}
	vacant, _ = r.follow(ctx)

	return vacant
}

// linger forwards for a moment more, if another replica leads.
func (r *Replica) linger(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, lingerFor)
	defer cancel()
	for led := time.Now(); ctx.Err() == nil && time.Since(led) < successorWithin; pause(ctx, followEvery) {
		if vacant, err := r.follow(ctx); !vacant && (err == nil || errors.Is(err, store.ErrNewerSchema)) {
			led = time.Now()
		}
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// follow looks at the database once and routes the ports. vacant: this replica may lead now.
func (r *Replica) follow(ctx context.Context) (vacant bool, err error) {
	began := time.Now()
	state, err := r.rows.Follow(ctx)
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	if err != nil && !errors.Is(err, store.ErrNewerSchema) {
		r.withoutDatabase(ctx, began, err)

		return false, err
	}
	if r.writeFailed && err == nil {
		if err := r.db.CheckCommit(ctx, r.cfg.Database.lease()); err != nil {
			r.withoutDatabase(ctx, began, err)

			return false, err
		}
		if !state.Leased {
			return true, nil // only a leader's first commit proves that rows can be saved too
		}
	}
	r.withDatabase()
	if state.Leased && state.Addresses != r.self {
		r.agents.Forward(state.Leader, state.Agents)
		r.people.Forward(state.Leader, state.Admin)
		r.say("standing by", err, "leader", state.Agents)

		return false, err
	}
	r.agents.Hold()
	r.people.Hold()
	if err != nil {
		r.say("no replica leads", err)
	}

	return !state.Leased && err == nil, err
}

func (r *Replica) withDatabase() {
	r.failingSince, r.writeFailed = time.Time{}, false
	r.metrics.databaseUp.Set(1)
	r.metrics.databaseError.Set("")
	r.stopRefusing()
}

// withoutDatabase leaves the ports as they are for a moment, because most errors pass, and then tells callers what is wrong.
func (r *Replica) withoutDatabase(ctx context.Context, since time.Time, err error) {
	if ctx.Err() != nil {
		return
	}
	if r.failingSince.IsZero() {
		r.failingSince = since
	}
	outage := store.OutageOf(err)
	r.outage.Store(&outage)
	r.metrics.databaseUp.Set(0)
	r.metrics.databaseError.Set(outage.Cause)
	r.say("cannot use the database", err, "cause", outage.Cause, "remedy", outage.Remedy)
	if r.refusing == nil && time.Since(r.failingSince) >= time.Second {
		r.startRefusing(ctx)
	}
}

// say logs the replica's state when it changes.
func (r *Replica) say(state string, err error, attrs ...any) {
	now := fmt.Sprint(state, err, attrs)
	if now == r.said {
		return
	}
	r.said = now
	if log := r.deps.Logger.With("state", state).With(attrs...); err != nil {
		log.Error("replica", telemetry.Err(err))
	} else {
		log.Info("replica")
	}
}

// lead runs a hub until the lease is lost or ctx ends. It returns only an error that the next try would have too.
func (r *Replica) lead(ctx context.Context) error {
	cfg, deps := r.cfg, r.deps
	cfg.Agents.Listen, cfg.Admin.Listen = r.agents.Addr().String(), r.people.Addr().String()
	cfg.Metrics, cfg.Health = Metrics{}, Listener{}
	deps.Registry = prometheus.NewRegistry()
	deps.Listen = func(_, addr string) (net.Listener, error) {
		if addr == cfg.Agents.Listen {
			return r.agents.Local(), nil
		}

		return r.people.Local(), nil
	}
	r.stopRefusing() // the hub takes the ports
	began := time.Now()
	var notClaimed error
	h, err := newHub(ctx, cfg, deps, func(ctx context.Context, o store.Options) (s *store.Store, _ error) {
		s, notClaimed = r.rows.Lead(ctx, o, store.Candidacy{Addresses: r.self, Lease: cfg.Database.lease(), Repair: markRestored})

		return s, notClaimed
	})
	if notClaimed != nil {
		if !errors.Is(notClaimed, postgres.ErrFenced) {
			r.writeFailed = true
			r.withoutDatabase(ctx, began, r.explainClaim(ctx, notClaimed))
		}

		return nil
	}
	if err != nil {
		return err
	}
	r.withDatabase()
	r.say("leading", nil, telemetry.KeyEpoch, h.store.View().Epoch().Number)
	h.people.Handler = admin.While(h.store.Leading, h.people.Handler)
	r.metrics.ofLeader.Store(deps.Registry)
	defer r.metrics.ofLeader.Store(nil)
	err = h.Run(ctx)
	r.writeFailed = err != nil
	r.say("no longer leading", err)

	return nil
}

// explainClaim says why a replica that has just read the database could not lead. A claim that ran out of time does not know.
func (r *Replica) explainClaim(ctx context.Context, notClaimed error) error {
	if err := r.db.CheckCommit(ctx, r.cfg.Database.lease()); err != nil {
		return err
	}

	return fmt.Errorf("cannot take the lease: %w: %w", postgres.ErrNoCommit, notClaimed)
}
