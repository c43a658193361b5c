package hub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"

	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/claims"
	"github.com/waterwheel-io/waterwheel/hub/console"
	"github.com/waterwheel-io/waterwheel/hub/fleet"
	"github.com/waterwheel-io/waterwheel/hub/internal/expiry"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/jars"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/notify"
	"github.com/waterwheel-io/waterwheel/hub/rehearsals"
	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/hub/traces"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

// Deps is what a hub is given by its process. Logger and Registry are required.
type Deps struct {
	Logger   *slog.Logger
	Registry *prometheus.Registry
	// Tracer makes the spans of changes; nil: none are made.
	Tracer trace.Tracer
	// Listen binds all ports; nil: net.Listen.
	Listen func(network, addr string) (net.Listener, error)
	// NextMove replaces the rules of moves, for tests that have to find a wrong one; nil: move.Next.
	NextMove func(move.Move, move.Facts) (next move.Move, changed bool)
	// Receivers replaces the network to the receivers of webhooks, for tests.
	Receivers notify.Network
	// Version is the hub's own, which agents should have too; empty: not known.
	Version string

	workload *workload.Source // that a Replica follows, so that a new leader has its SVID at once
}

// Hub is one hub, its store open and its ports bound. Run it once, or Close it.
type Hub struct {
	cfg       Config
	log       *slog.Logger
	began     time.Time
	authority *ca.Authority
	workload  *workload.Source // nil: the hub has no Workload API
	follow    []run.Task       // the Workload API, unless a Replica does
	mac       macKey
	store     *store.Store
	members   *ca.Members
	sessions  *session.Server
	live      func(string) session.Live   // of sessions, by cluster uid; tests play the agents
	loops     []run.Task                  // see loopsOf
	backups   func(context.Context) error // writes scheduled backups; nil: there are none
	fleet     *fleet.Fleet                // drains, and what else concerns several clusters
	traces    *traces.Traces
	webhooks  *notify.Service
	jars      *jars.Spool
	expiry    *expiry.Tracker

	rehearsals *rehearsals.Service

	ports
	agents *grpc.Server
	drain  func() // of the agents' port
	people *http.Server
	ready  atomic.Bool
}

// New binds the ports of a hub and opens its directory, which begins a new epoch. Nothing is served before Run;
// clients that connect earlier wait.
func New(ctx context.Context, cfg Config, deps Deps) (*Hub, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Database.isSet() {
		return nil, errors.New("database: a hub on PostgreSQL is made by NewReplica")
	}
	if err := checkNotMoved(cfg.Dir); err != nil {
		return nil, err
	}

	return newHub(ctx, cfg, deps, store.Open)
}

func newHub(ctx context.Context, cfg Config, deps Deps, open func(context.Context, store.Options) (*store.Store, error)) (*Hub, error) {
	h := &Hub{cfg: cfg, log: deps.Logger, began: time.Now()}
	var err error
	if h.authority, err = openAuthority(cfg); err != nil {
		return nil, err
	}
	if h.mac, err = openMAC(cfg.Dir); err != nil {
		return nil, err
	}
	if err := h.bind(ctx, cfg, deps, h.whyNotReady); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	h.store, err = open(ctx, store.Options{
		Dir: filepath.Join(cfg.Dir, storeDir), Logger: h.log, MAC: h.mac.row, Registerer: deps.Registry,
	})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	if err := h.wire(deps); err != nil {
		return nil, errors.Join(err, h.Close())
	}

	return h, nil
}

// wire joins the rooms, bottom up.
func (h *Hub) wire(deps Deps) error {
	registry := deps.Registry
	metrics := telemetry.NewHub(registry)
	source, err := h.trust(deps)
	if err != nil {
		return err
	}
	telemetry.ExpiryGauge(registry, func() time.Time { return source.Certificate().Leaf.NotAfter })
	h.expiry = expiry.New(h.store, h.authority)
	registry.MustRegister(h.expiry)
	desired := jobs.New(h.store, wire.OrderBytes, nil)
	desired.RefusePlainPasswords = h.cfg.RefusePlainPasswords
	if deps.NextMove != nil {
		desired.Next = deps.NextMove
	}
	h.loops = h.loopsOf(desired)
	h.traces = h.newTraces(deps.Tracer)
	desired.Moved = h.traces.Moved
	h.members = ca.NewMembers(h.authority, h.store, h.cfg.CertificateLife,
		func(outcome string) { metrics.Reattests.Inc(outcome) }, h.log)
	measured := h.newFigures(registry)
	h.exportLoss(registry, desired)
	claimed := claims.New(h.store)
	desired.WithShared = claimed.WithShared
	h.sessions, err = session.New(session.Config{
		Figures: measured.Put, Recovery: h.recovery(desired),
		Heard: func(uid string) {
			claimed.Heard(uid)
			h.traces.Heard(uid)
			desired.Heard(uid)
		},
		Store: h.store, Peer: h.sessionPeer, Decode: wire.StatusFromProto,
		Gone: func(ctx context.Context, clusterUID, jobUID string, term int32) error {
			if err := h.rehearsals.NoteGone(ctx, clusterUID, jobUID); err != nil {
				return err
			}

			return desired.Gone(ctx, clusterUID, jobUID, term)
		},
		Banned: h.banned, Retired: h.retired,
		Metrics: metrics, Logger: h.log, Replicated: h.cfg.Database.isSet(),
	})
	if err != nil {
		return err
	}

	h.live = h.sessions.Live
	desired.Features = h.sessions.Features
	desired.Site = func(clusterUID string) (s jobs.Site) {
		s.StateRoot, s.Tenants = h.sessions.Site(clusterUID)

		return s
	}
	desired.Presence = func(clusterUID string) jobs.Presence {
		l := h.sessions.Brief(clusterUID)

		return jobs.Presence{
			Disconnected:  !isLive(l),
			FlinkVersions: l.FlinkVersions, MemoryTotal: l.MemoryTotal, MemoryUsed: l.MemoryUsed, Policy: l.Policy,
		}
	}
	domain := h.authority.TrustDomain()
	handshakes, noMore := context.WithCancel(context.Background())
	h.drain = func() {
		noMore()
		h.sessions.Drain()
	}
	h.agents = newAgentServer(handshakes, h.agentsTLS(source), h.streamCaller, metrics.FailedHandshakes, h.log)
	h.members.Register(h.agents)
	h.sessions.Register(h.agents)
	claimed.Register(h.agents, h.callingCluster, wire.OrderFromBytes)
	if err := h.openJars(desired); err != nil {
		return err
	}

	all := fleet.New(fleet.Config{
		Store: h.store, Jobs: desired, Watches: desired, TryEvery: h.cfg.CheckHomes, Logger: h.log,
		Live: func(clusterUID string) fleet.Live {
			l := h.live(clusterUID)

			return fleet.Live{
				Up: l.Up, LastSeen: l.LastSeen, Total: l.MemoryTotal, Used: l.MemoryUsed, Largest: l.Largest,
				Versions: l.FlinkVersions, StateRoot: l.StateRoot, Tenants: l.Tenants, Fences: l.Features&feed.Fences != 0,
				LacksAPIServer: lacksAPIServer(l),
			}
		},
	})
	desired.Choose, desired.Away, h.fleet = all.Choose, all.Away, all
	h.rehearsals = h.newRehearsals()
	h.backups = h.newSchedule(registry)
	callers, err := auth.New(h.cfg.Access, h.store, h.log)
	if err != nil {
		return err
	}
	stopping := make(chan struct{})
	api := admin.Config{
		Store: h.store, Jobs: desired, Traces: h.traces, Fleet: all, Decisions: desired, Recovery: desired, Tenancy: desired,
		Access: callers, Callers: callers, Credentials: callers, TokenAddress: h.tokenAddress, InviteFor: h.invite,
		Remove: func(ctx context.Context, who, name string, force bool) error {
			return h.members.Remove(ctx, who, name, force, desired.Abandon)
		},
		IssueAdmin: h.issueAdmin, Backup: h.newDownloads().Open,
		Roots: rootKeeper{h.members, h.authority}, InviteWorkload: h.inviteWorkload,
		Session: h.session, Jars: h.jars, Rehearsals: h.rehearsals, Expiry: h.expiry, Claims: claimed,
		Agent: admin.Release{Version: deps.Version, ImageRepository: h.cfg.AgentImage.Repository, ImageTag: h.cfg.AgentImage.Tag},
		Now:   measured.Now, Past: measured.Past,
		Started: time.Now(), Stopping: stopping, CallAgent: h.sessions.Call,
		Count:  func(method, code string) { metrics.AdminRequests.Inc(method, code) },
		Logger: h.log,
	}
	if h.webhooks, err = h.newWebhooks(deps, api); err != nil {
		return err
	}
	api.Webhooks = h.webhooks
	h.exportHealth(registry, api)
	registry.MustRegister(newReservations(h))
	h.people = newAdminServer(source, domain, admin.Handler(api), h.log)
	h.people.RegisterOnShutdown(sync.OnceFunc(func() { close(stopping) }))
	h.addConsole(callers, source)
	callers.Protect(h.people, console.HasSession)

	return h.cfg.Access.ShowPublicCertificate(h.people.TLSConfig, h.log)
}

func isLive(l session.Live) bool {
	return presence.Agent{Up: l.Up, LastSeen: l.LastSeen, Now: time.Now()}.IsLive()
}

func lacksAPIServer(l session.Live) bool { return !l.NoAPIServerSince.IsZero() }

// session is what the admin API shows of a cluster's session.
func (h *Hub) session(clusterUID string) admin.Session {
	l := h.live(clusterUID)
	if l.Message == "" {
		l.Message = h.members.Suspected(clusterUID)
	}
	if l.Message == "" {
		l.Message = h.members.Namesake(clusterUID)
	}

	return admin.Session{
		Up: l.Up, LastSeen: l.LastSeen, AgentVersion: l.AgentVersion, Pending: l.Pending, Resumes: int(l.Resumes),
		Message: l.Message, MemoryTotal: l.MemoryTotal, MemoryUsed: l.MemoryUsed, FlinkVersions: l.FlinkVersions,
		Largest: l.Largest, StateRoot: l.StateRoot, Tenants: l.Tenants.Names, Policy: l.Policy, Features: l.Features,
		NoAPIServerSince: l.NoAPIServerSince, OutageHeard: l.OutageHeard, Health: l.Health,
	}
}

// replaceable refuses to replace an agent that may be healthy.
func (h *Hub) replaceable(c store.Cluster) error {
	switch s := h.session(c.UID); {
	case s.Up || !s.NoAPIServerSince.IsZero():
		return fmt.Errorf("cluster %q %w, and its agent is connected: stop that agent before you replace it", c.Name, ca.ErrJoined)
	case s.Message != "": // the hub has refused its agent, and advises to replace it
		return nil
	}

	return h.fleet.CheckReconnect(c)
}

// invite adds to an invitation what else a new agent must know.
func (h *Hub) invite(ctx context.Context, who, name string, replace bool, tenants []string) (admin.Invitation, error) {
	view := h.store.View()
	if c, known := view.ClusterByName(name); known && replace {
		if err := h.replaceable(c); err != nil {
			return admin.Invitation{}, err
		}
	}
	inv, err := h.members.InviteFor(ctx, who, name, replace, tenants)
	if err != nil {
		return admin.Invitation{}, err
	}

	return admin.Invitation{
		Cluster: inv.Cluster, Token: inv.Token, ExpiresAt: inv.ExpiresAt,
		CAPin: h.authority.JoinPin(), CABundle: string(identity.EncodeCertificates(h.authority.Roots()...)),
		HubAddress: h.AgentsAddr(), TrustDomain: h.authority.TrustDomain(),
		AgentImageRepository: h.cfg.AgentImage.Repository, AgentImageTag: h.cfg.AgentImage.Tag,
	}, nil
}

// issueAdmin adds to a certificate what else a new admin must know.
func (h *Hub) issueAdmin(ctx context.Context, who, name string, csr []byte) (admin.AdminCertificate, error) {
	chain, err := h.members.IssueAdmin(ctx, who, name, csr)
	if err != nil {
		return admin.AdminCertificate{}, err
	}
	id, err := identity.IDOf(chain[0])
	if err != nil {
		return admin.AdminCertificate{}, err
	}

	return admin.AdminCertificate{
		Certificate: string(identity.EncodeCertificates(chain...)), CABundle: string(identity.EncodeCertificates(h.authority.Roots()...)),
		SPIFFEID: id.String(), NotAfter: chain[0].NotAfter, HubAddress: h.AdminAddr(),
	}, nil
}

// AgentsAddr is the host:port that agents are told to dial.
func (h *Hub) AgentsAddr() string {
	return h.cfg.advertised(h.cfg.Agents, h.agentsPort.Addr().String())
}

// AdminAddr is the host:port that admins are told to dial.
func (h *Hub) AdminAddr() string {
	return h.cfg.advertised(h.cfg.Admin, h.peoplePort.Addr().String())
}

func (h *Hub) whyNotReady() error {
	if !h.ready.Load() {
		return errors.New("not serving")
	}

	return nil
}

// Run serves until ctx ends or a part fails, then closes the hub. The store outlives those that write to it: when ctx
// ends, the ports are drained first, then the store is flushed.
func (h *Hub) Run(ctx context.Context) error {
	// Neither part ends by ctx itself; the store ends after the ports, the ports by ctx or with the store.
	storeCtx, stopStore := context.WithCancel(context.WithoutCancel(ctx))
	err := run.Once(context.WithoutCancel(ctx),
		run.Task{Name: "store", Run: func(failed context.Context) error {
			defer context.AfterFunc(failed, stopStore)()

			return h.store.Run(storeCtx)
		}},
		run.Task{Name: "serving", Run: func(failed context.Context) error {
			defer stopStore()
			serving, stop := context.WithCancelCause(ctx)
			defer stop(nil)
			defer context.AfterFunc(failed, func() { stop(context.Cause(failed)) })()

			return h.serve(serving)
		}},
	)

	h.traces.Close()

	return errors.Join(err, h.Close())
}

// serve runs the ports.
func (h *Hub) serve(ctx context.Context) error {
	tasks := []run.Task{
		{Name: "agents", Run: func(ctx context.Context) error { return serveAgents(ctx, h.agents, h.agentsPort, h.drain) }},
		{Name: "fleet", Run: h.fleet.Run},
		{Name: "rehearsals", Run: h.rehearsals.Run},
		{Name: "jars", Run: h.jars.Run},
		{Name: "garbage", Run: collect},
		{Name: "webhooks", Run: h.webhooks.Run},
		{Name: "admins", Run: func(ctx context.Context) error { return serveAdmins(ctx, h.people, h.peoplePort) }},
	}
	if h.backups != nil {
		tasks = append(tasks, run.Task{Name: "backups", Run: h.backups})
	}
	tasks = slices.Concat(tasks, h.loops, h.follow)
	for _, s := range h.watch {
		tasks = append(tasks, run.Task{Name: "telemetry", Run: s.Run})
	}
	h.ready.Store(true)
	defer h.ready.Store(false)
	context.AfterFunc(ctx, func() { h.ready.Store(false) })
	h.log.Info("serving", "agents", h.AgentsAddr(), "admin", h.AdminAddr(), "trust_domain", h.authority.TrustDomain())

	return run.Tasks(ctx, tasks...)
}

// Close gives up a hub that is not run. Run does it by itself.
func (h *Hub) Close() error {
	errs := []error{h.unbind()}
	if h.store != nil {
		errs = append(errs, h.store.Close())
	}

	return errors.Join(errs...)
}
