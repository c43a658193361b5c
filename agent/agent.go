package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/agent/act"
	"github.com/waterwheel-io/waterwheel/agent/disk"
	"github.com/waterwheel-io/waterwheel/agent/enrol"
	"github.com/waterwheel-io/waterwheel/agent/figures"
	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/agent/internal/vitals"
	"github.com/waterwheel-io/waterwheel/agent/observe"
	"github.com/waterwheel-io/waterwheel/agent/process"
	"github.com/waterwheel-io/waterwheel/agent/reconcile"
	"github.com/waterwheel-io/waterwheel/agent/records"
	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/agent/session"
	"github.com/waterwheel-io/waterwheel/agent/share"
	"github.com/waterwheel-io/waterwheel/agent/site"
	"github.com/waterwheel-io/waterwheel/agent/snapshots"
	"github.com/waterwheel-io/waterwheel/agent/tuner"
	"github.com/waterwheel-io/waterwheel/agent/uploads"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/confine"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/seal"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// Deps are what an Agent stands on. The zero value is the real world.
type Deps struct {
	Version string
	Logger  *slog.Logger
	Dial    func(ctx context.Context, addr string) (net.Conn, error) // of the hub; nil: TCP
	// DialFlink replaces the network between an agent in Kubernetes and the REST API of its runs; nil: TCP.
	DialFlink func(ctx context.Context, network, addr string) (net.Conn, error)
	// Jitter replaces the random numbers in [0, 1) that spread the retries of the session.
	Jitter func() float64
	// Host replaces the look at where the agent with this directory runs; nil: site.Look.
	Host func(dir string) (site.Host, error)
	// Runtime, Flink and Snapshots replace the ports of the configured runtime on a host, all three or none.
	Runtime   reconcile.Runtime
	Flink     reconcile.Flink
	Snapshots reconcile.Snapshots

	registry *prometheus.Registry
	process  *vitals.Process // set by Serve; nil: the agent is a part of another program, and reports no health
}

// Agent is one agent. New builds it, Run is called once, Close after it.
type Agent struct {
	cfg       Config
	log       *slog.Logger
	records   *records.Store
	close     func() error // of the records
	enrol     member
	site      *site.Guard // nil: not on a host
	session   *session.Client
	runtime   reconcile.Runtime
	reconcile *reconcile.Reconciler
	view      *view
	guard     *redact.Guard
	filter    *confine.Filter
	figures   *figures.Sampler // nil: nothing is measured
	tasks     []run.Task       // what the place has to run besides
	listeners []*telemetry.Server

	sealingKey func(context.Context) (seal.Key, error)
	keyLogged  sync.Once
}

// place is all that differs between a host and a cluster.
type place struct {
	deps       Deps
	records    *records.Store
	recordRows session.RowRecorder // nil: a frame is one transaction
	close      func() error
	site       *site.Guard  // nil: in a cluster, where records know their place
	enrol      enrol.Config // where its identity and its token are
	stateRoot  func(tenant string) string
	sealingKey func(context.Context) (seal.Key, error)
	allows     func(tenant string, s flink.Spec) error        // by jobs.allow; nil: there is no such list here
	hold       func(uid string) *flink.Hold                   // nil: nobody can hold anything here
	shown      func(uid string, st flink.Status)              // nil: nobody looks
	tasks      func(wake func(uid string)) []run.Task         // nil: none
	reserve    func(context.Context, string, flink.Run) error // see reconcile.Config
}

// New opens the agent's records and builds its parts. It touches no network but its own listeners, and in a cluster the
// API server.
func New(ctx context.Context, cfg Config, deps Deps) (*Agent, error) {
	if deps.Logger == nil {
		deps.Logger = slog.New(slog.DiscardHandler)
	}
	deps.registry = telemetry.NewRegistry(deps.Version)
	a, err := build(ctx, cfg, deps)
	if err != nil {
		return nil, err
	}
	if a.listeners, err = listen(ctx, cfg, deps.registry, a.serveStatus, a.log); err != nil {
		return nil, fmt.Errorf("%w%s", err, closing(a.Close()))
	}
	return a, nil
}

// build is New without listeners.
func build(ctx context.Context, cfg Config, deps Deps) (*Agent, error) {
	a := &Agent{cfg: cfg, log: deps.Logger, view: &view{jobs: map[string]seenJob{}}}
	where := host
	if cfg.Runtime.Kind == kindKubernetes {
		where = a.cluster
	}
	p, err := where(ctx, cfg, deps)
	if err != nil {
		return nil, err
	}
	a.records, a.close, a.site, a.runtime, a.sealingKey = p.records, p.close, p.site, p.deps.Runtime, p.sealingKey
	if err := a.wire(p); err != nil {
		return nil, fmt.Errorf("%w%s", err, closing(a.Close()))
	}
	return a, nil
}

func closing(err error) string {
	if err == nil {
		return ""
	}
	return "; and closing the store: " + err.Error()
}

// check validates an order that comes, as the hub did when it took it.
func check(o flink.Order) error {
	if faults := flink.ValidateTaken(o.Tenant, o.Name, o.Labels, o.Spec); len(faults) > 0 {
		return errors.New(faults[0].String())
	}
	for _, v := range []*flink.Version{o.Fallback.Good, o.Fallback.Running} {
		if v == nil {
			continue
		}
		if faults := flink.ValidateTaken(o.Tenant, o.Name, nil, v.Spec); len(faults) > 0 {
			return fmt.Errorf("generation %d: %s", v.Generation, faults[0])
		}
	}
	return nil
}

// identityDir is where an agent on a host keeps its identity, in its directory.
const identityDir = "identity"

// host is this host: processes, and records in a file.
func host(ctx context.Context, cfg Config, deps Deps) (place, error) {
	if err := os.MkdirAll(cfg.Dir, 0o750); err != nil {
		return place{}, fmt.Errorf("make the agent's directory: %w", err)
	}
	var key seal.Key // read once the records are open, which locks the directory
	sealingKey := func(context.Context) (seal.Key, error) { return key, nil }
	if deps.Runtime == nil {
		var memory int64
		if cfg.Capacity.Memory != "" {
			var err error
			if memory, err = flink.ParseMemory(cfg.Capacity.Memory); err != nil {
				return place{}, fmt.Errorf("capacity.memory: %w", err)
			}
		}
		rt, err := process.New(process.Config{
			Dir: cfg.Dir, Dists: cfg.Runtime.Flink, Java: cfg.Runtime.Java, UsrLib: cfg.Runtime.UsrLib,
			StateRoot: cfg.StateStorage.Root, MemoryTotal: memory, Logger: deps.Logger, SealingKey: sealingKey, FetchPlugins: true,
			Maven: process.Mirror{URL: cfg.Maven.Mirror, Username: os.Getenv(connector.EnvUsername), Password: os.Getenv(connector.EnvPassword)},
		})
		if err != nil {
			return place{}, err
		}
		rest := flinkrest.New(flinkrest.Config{Logger: deps.Logger})
		sharing, err := share.New(ctx, rt, rest, deps.Logger)
		if err != nil {
			return place{}, err
		}
		deps.Runtime, deps.Flink, deps.Snapshots = sharing, rest, process.Snapshots{}
	}
	kept, err := disk.Open(filepath.Join(cfg.Dir, "agent.db"), disk.Options{Create: true, Decode: wire.OrderFromBytes, Check: check, Tenants: cfg.served()})
	if err != nil {
		return place{}, err
	}
	guard, err := guardOf(cfg.Dir, deps)
	if err == nil {
		key, err = hostSealingKey(cfg.Dir)
	}
	if err != nil {
		return place{}, fmt.Errorf("%w%s", err, closing(kept.Close()))
	}
	return place{
		deps: deps, records: kept.Store, close: kept.Close, site: guard, sealingKey: sealingKey,
		enrol:     enrol.Config{Dir: filepath.Join(cfg.Dir, identityDir), TokenFile: cfg.Hub.TokenFile},
		stateRoot: func(string) string { return cfg.StateStorage.Root },
	}, nil
}

// wire builds the parts over the store and the ports, and introduces them to each other.
func (a *Agent) wire(p place) error {
	deps, metrics := p.deps, telemetry.NewAgent(p.deps.registry, session.States()...)
	member := p.enrol
	member.BundleFile, member.Pin, member.TrustDomain, member.Hub = a.cfg.Hub.CAFile, a.cfg.Hub.CAPin, a.cfg.Hub.TrustDomain, a.cfg.Hub.Address
	member.AgentVersion, member.Dial, member.Logger = deps.Version, deps.Dial, a.log
	shown := shownRecords{p.records, p.site}
	member.Site = func() string { return shown.Standing().SiteUID }
	member.Welcomed = func() bool { return a.session.State().State == session.Connected }
	member.Joining = func(ctx context.Context) error {
		if p.site != nil {
			p.site.Joined()
		}
		return a.records.Anew(ctx)
	}
	var err error
	if a.enrol, err = a.newMember(member); err != nil {
		return err
	}
	a.guard, a.filter = a.newGuard(deps), confine.New()
	var measured <-chan struct{}
	var withFindings func(string, flink.Status) flink.Status
	if f, ok := deps.Flink.(figures.Flink); ok {
		a.figures = figures.New(f, a.view.running, a.log)
		a.tasks = append(a.tasks, run.Task{Name: "figures", Run: a.figures.Run})
		measured, withFindings = a.figures.Ready(), a.figures.WithFindings
		a.figures.Changed = func(uid string) { a.reconcile.Wake(uid) }
	}
	inspector := a.newInspector(deps)
	_, fences := deps.Flink.(snapshots.Witness)
	receiver, takesUploads := deps.Flink.(uploads.Flink)
	a.session, err = session.New(session.Config{
		Store: shown, Address: a.cfg.Hub.Address, DialContext: deps.Dial, Jitter: deps.Jitter, Rotated: a.enrol.Rotated(),
		Credentials: credentials.NewTLS(a.enrol.TLS()),
		Wake: func(uids []string) {
			for _, uid := range uids {
				a.reconcile.Wake(uid)
			}
		},
		Copied: func() {
			if p.site != nil {
				p.site.Refused()
			}
		},
		RecordRows: p.recordRows,
		LiveRows:   p.records.LiveRows, Receipt: a.enrol.Receipt, KeepReceipt: a.enrol.KeepReceipt,
		Encode: wire.StatusToProto, Censor: a.censor, Withhold: a.withholding(),
		Facts: a.facts, Figures: a.measured, FiguresReady: measured,
		Health: func() *agenthealth.Report { return a.health(deps.process) },
		Answer: inspector.Answer, Fences: fences, Uploads: takesUploads, AgentVersion: deps.Version, Metrics: metrics, Logger: a.log,
	})
	if err != nil {
		return err
	}
	a.tasks = append(a.tasks, run.Task{Name: "calls", Run: a.session.AnswerCalls}, run.Task{Name: "secrets", Run: inspector.Run})
	actor, courier := act.New(deps.Runtime, deps.Flink), uploads.New(receiver, a.jarHub(), a.neededJars, a.log)
	actor.Grantor = a.session
	if takesUploads {
		actor.Supplier, a.tasks = courier, append(a.tasks, run.Task{Name: "uploads", Run: courier.Run})
	}
	decides := tuner.New(func(uid string) []flink.Load {
		if a.figures == nil {
			return nil
		}
		return a.figures.Loads(uid)
	})
	if a.figures != nil {
		decides.Figures = a.figures.Newest
	}
	hold := a.holds(p.hold)
	telemetry.ExpiryGauge(deps.registry, func() time.Time { return a.enrol.Status().NotAfter })
	var keeper reconcile.Keeper
	rehearsed := newRehearsals(deps.Flink, a.cfg.Runtime.Kind == kindKubernetes)
	left := func(uid string) {
		rehearsed.forget(uid)
		a.view.drop(uid)
		decides.Forget(uid)
		inspector.Forget(uid)
		a.guard.Forget(uid)
		a.filter.Forget(uid)
		courier.Forget(uid)
		actor.Forget(uid)
		if a.figures != nil {
			a.figures.Forget(uid)
		}
	}
	if f, ok := deps.Flink.(snapshots.Flink); ok {
		k := snapshots.New(f, a.records.Orders, a.log)
		k.CutOff = func() time.Time { return a.session.State().CutOff(time.Now()) }
		others := left
		keeper, left = k, func(uid string) {
			others(uid)
			k.Forget(uid)
		}
	}
	look := a.view.countingRescales(inspected(a.governed(held(a.masked(observe.New(deps.Runtime, deps.Flink, deps.Snapshots).Observe), hold), p), inspector))
	a.reconcile = reconcile.New(reconcile.Config{
		Store:   jobs{a.records},
		Observe: rehearsed.observing(look),
		Act:     rehearsed.purging(a.maskedOutcomes(actor.Do)),
		Held:    func(uid string) bool { return hold(uid) != nil },
		Collect: deps.Runtime.Collect,
		Reserve: p.reserve,
		Report:  rehearsed.reporting(a.report),
		Failed:  a.reportFailures, WithFindings: withFindings, WindowOpens: a.cfg.Jobs.window().Opens,
		Show: p.shown, Left: left, StateRoot: p.stateRoot, Keeper: keeper, Tune: decides.Next, Metrics: metrics, Logger: a.log,
	})
	if p.tasks != nil {
		a.tasks = append(a.tasks, p.tasks(a.reconcile.Wake)...)
	}
	return nil
}

// observer looks at one job once.
type observer func(context.Context, flink.Order, plan.Memory) (flink.Observed, error)

// held adds to what is seen of a job whether it is held.
func held(look observer, hold func(uid string) *flink.Hold) observer {
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		seen.Hold = hold(o.UID)
		return seen, err
	}
}

// facts is what the hub is told about this place.
func (a *Agent) facts() session.Facts {
	total, used := a.memory(context.Background())
	versions := a.cfg.Runtime.Flink
	if a.cfg.Runtime.Kind == kindKubernetes {
		versions = a.cfg.Runtime.Kubernetes.Images
	}
	largest, _ := flink.ParseMemory(a.cfg.Capacity.LargestProcess)
	if total > 0 && (largest == 0 || largest > total) {
		largest = total // what is free changes, and is told beside it
	}
	return session.Facts{
		MemoryTotal: total, MemoryUsed: used, FlinkVersions: slices.Sorted(maps.Keys(versions)),
		Largest: largest, StateRoot: a.cfg.StateStorage.Root, Tenants: a.cfg.served(), Policy: new(a.cfg.ownerPolicy()),
		SealingKey: a.publicSealingKey(),
	}
}

// measured is what the hub is told of what jobs do.
func (a *Agent) measured(most int) []session.Measured {
	if a.figures == nil {
		return nil
	}
	var out []session.Measured
	for _, m := range a.figures.Take(most) {
		out = append(out, session.Measured(m))
	}
	return out
}

// Run makes the orders true until ctx ends. Runs go on when it returns.
func (a *Agent) Run(ctx context.Context) error {
	tasks := []run.Task{
		{Name: "reconcile", Run: func(ctx context.Context) error {
			if a.site != nil {
				a.site.Settle(ctx, func() bool { return a.session.State().State == session.Connected })
			}
			return a.reconcile.Run(ctx)
		}},
		{Name: "runtime", Run: func(ctx context.Context) error { return a.runtime.Run(ctx, a.reconcile.Wake) }},
		{Name: "membership", Run: a.enrol.Run},
		{Name: "session", Run: func(ctx context.Context) error {
			if err := a.enrol.Wait(ctx); err != nil {
				return err
			}
			return a.session.Run(ctx)
		}},
	}
	tasks = append(tasks, a.tasks...)
	for _, l := range a.listeners {
		tasks = append(tasks, run.Task{Name: "listener", Run: l.Run})
	}
	return run.Tasks(ctx, tasks...)
}

// ReportOutage tells the hub, until ctx ends, that the cluster's API server has not answered since a time. It works after Close too.
func (a *Agent) ReportOutage(ctx context.Context, since time.Time) {
	a.session.ReportOutage(ctx, since)
}

// Close releases the records. Nothing is lost by not calling it.
func (a *Agent) Close() error { return a.close() }

// jobs are the records as reconcile's port.
type jobs struct{ *records.Store }

// Load implements reconcile.Store.
func (j jobs) Load(ctx context.Context, uid string) (reconcile.Record, bool, error) {
	rec, ok, err := j.Store.Load(ctx, uid)
	return reconcile.Record(rec), ok, err
}
