package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/enrol"
	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/agent/internal/vitals"
	"github.com/waterwheel-io/waterwheel/agent/kube"
	"github.com/waterwheel-io/waterwheel/agent/kube/lease"
	"github.com/waterwheel-io/waterwheel/agent/kube/store"
	"github.com/waterwheel-io/waterwheel/agent/share"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// tokenKey is where the join token stands in its Secret.
const tokenKey = "token"

// tokenStays is how long the Secret of a used token is left: an agent that waits for one may use it before Helm, which
// has just made it, has seen that it is there, and Helm would wait for it until it gives the upgrade up.
const tokenStays = 30 * time.Second

// selector is by what the agent's pods are known, for those who may be called by them alone. The chart gives them these labels.
func selector() map[string]string {
	return map[string]string{"app.kubernetes.io/name": "waterwheel-agent"}
}

// hasIPv6Host reports whether a URL names its server by an IPv6 address. The agent's pod and those of jobs get the same address of
// the API server.
func hasIPv6Host(server string) bool {
	u, err := url.Parse(server)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	return err == nil && ip.Is6()
}

// cluster is this Kubernetes cluster: objects, and records among them.
func (a *Agent) cluster(ctx context.Context, cfg Config, deps Deps) (place, error) {
	k := cfg.Runtime.Kubernetes
	api, err := kube.Connect(k.Kubeconfig)
	if err != nil {
		return place{}, err
	}
	api.Wrap(deps.process.CountRequests)
	lease.Confine(ctx, api)
	tenants, err := k.places(cfg.StateStorage.Root, selector())
	if err != nil {
		return place{}, err
	}
	for name, t := range tenants {
		t.Maven.URL, t.Maven.Secret = cfg.Maven.Mirror, cfg.Maven.Secret
		t.IPv6 = hasIPv6Host(api.Host)
		tenants[name] = t
	}
	member, err := inSecrets(ctx, k, deps.process)
	if err != nil {
		return place{}, err
	}
	kept, err := store.Open(ctx, store.Options{
		API: api, Namespace: k.Namespace, ConfigMap: k.Records, Decode: wire.OrderFromBytes, Check: check,
		Tenants: cfg.served(), Readable: wire.SpecJSON, Logger: deps.Logger,
	})
	if err != nil {
		return place{}, err
	}
	rt, err := kube.New(kube.Config{
		API: api, Namespace: k.Namespace, Keys: k.Secrets.Keys, Tenants: tenants, Logger: deps.Logger, KeepLogs: cfg.noLogs() == "",
		Cluster: func() string { return a.enrol.Status().Cluster },
		TenantOf: func(uid string) (string, bool) {
			rec, ok, err := kept.Load(ctx, uid)
			return rec.Order.Tenant, err == nil && ok && rec.Order.Tenant != ""
		},
	})
	if err != nil {
		return place{}, fmt.Errorf("%w%s", err, closing(kept.Close()))
	}
	rest := flinkrest.New(flinkrest.Config{HTTP: rt.HTTPClient(deps.DialFlink), Logger: deps.Logger})
	sharing, err := share.New(ctx, rt, rest, deps.Logger)
	if err != nil {
		return place{}, fmt.Errorf("%w%s", err, closing(kept.Close()))
	}
	deps.Runtime, deps.Flink, deps.Snapshots = sharing, rest, rt.Snapshots()
	return place{
		deps: deps, records: kept.Store, recordRows: kept.RecordRows, close: kept.Close, sealingKey: rt.SealingKey,
		enrol:     member,
		reserve:   rt.Reserve,
		stateRoot: func(tenant string) string { return tenants[tenant].StateRoot },
		allows:    func(tenant string, s flink.Spec) error { return tenants[tenant].CheckJob(s) },
		hold:      kept.Holds, shown: kept.PutStatus,
		tasks: func(wake func(uid string)) []run.Task {
			return []run.Task{{Name: "records", Run: func(ctx context.Context) error { return kept.Run(ctx, wake) }}}
		},
	}, nil
}

// inSecrets keeps a membership in Secrets of the agent's namespace. It asks for nothing yet.
func inSecrets(leading context.Context, k KubernetesConfig, process *vitals.Process) (enrol.Config, error) {
	api, err := kube.Connect(k.Kubeconfig)
	if err != nil {
		return enrol.Config{}, err
	}
	api.Wrap(process.CountRequests)
	lease.Confine(leading, api)
	identity, err := store.NewSecret(api, k.Namespace, k.Secrets.Identity)
	if err != nil {
		return enrol.Config{}, err
	}
	token, err := store.NewJoinToken(api, k.Namespace, k.Secrets.Join, tokenKey)
	if err != nil {
		return enrol.Config{}, err
	}
	return enrol.Config{Keeper: identity, Token: token, TokenStays: tokenStays}, nil
}

// Serve is an agent from its start to its end. In a cluster several replicas may do so at once: one of them acts, the
// others are ready, and wait.
func Serve(ctx context.Context, cfg Config, deps Deps) error {
	if deps.Logger == nil {
		deps.Logger = slog.New(slog.DiscardHandler)
	}
	deps.process = vitals.Begin(cfg.Dir, deps.Logger)
	serve := serveAlone
	if cfg.Runtime.Kind == kindKubernetes {
		serve = serveInTurn
	}
	start := &startWatch{cfg: cfg, deps: deps}
	err := serve(ctx, cfg, deps, start)
	start.end(ctx, err)
	return err
}

func serveAlone(ctx context.Context, cfg Config, deps Deps, start *startWatch) error {
	a, err := start.build(ctx, func() (*Agent, error) { return New(ctx, cfg, deps) })
	if err != nil {
		return err
	}
	return errors.Join(a.Run(ctx), a.Close())
}

// serveInTurn acts while it holds the Lease. Its listeners answer before.
func serveInTurn(ctx context.Context, cfg Config, deps Deps, start *startWatch) error {
	kube.LogTo(deps.Logger)
	k := cfg.Runtime.Kubernetes
	api, err := kube.Connect(k.Kubeconfig)
	if err != nil {
		return err
	}
	api.Wrap(deps.process.CountRequests)
	name, err := os.Hostname() // in a pod, its name
	if err != nil {
		return fmt.Errorf("name this replica: %w", err)
	}
	var acting, acted atomic.Pointer[Agent] // acted stays set after the Lease is lost
	deps.registry = telemetry.NewRegistry(deps.Version)
	listeners, err := listen(ctx, cfg, deps.registry, func(w http.ResponseWriter, r *http.Request) {
		if a := acting.Load(); a != nil {
			a.serveStatus(w, r)
			return
		}
		http.Error(w, "another replica is active", http.StatusServiceUnavailable)
	}, deps.Logger)
	if err != nil {
		return err
	}
	tasks := []run.Task{followKubernetes(k, deps.process)}
	for _, l := range listeners {
		tasks = append(tasks, run.Task{Name: "listener", Run: l.Run})
	}
	e := k.Election
	turn := lease.Config{
		API: api, Namespace: k.Namespace, Name: e.Lease, Identity: name, Logger: deps.Logger,
		Duration: e.Duration, RenewDeadline: e.RenewDeadline, RetryPeriod: e.RetryPeriod,
		Outages: lease.OutageFunc(func(ctx context.Context, since time.Time) {
			if a := acted.Load(); a != nil {
				a.ReportOutage(ctx, since)
			}
		}),
	}
	tasks = append(tasks, run.Task{Name: "lease", Run: func(ctx context.Context) error {
		return lease.Run(ctx, turn, func(ctx context.Context) error {
			a, err := start.build(ctx, func() (*Agent, error) { return build(ctx, cfg, deps) })
			if err != nil {
				return err
			}
			acted.Store(a)
			acting.Store(a)
			defer acting.Store(nil)
			return errors.Join(a.Run(ctx), a.Close())
		})
	}})
	return run.Tasks(ctx, tasks...)
}
