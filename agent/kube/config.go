package kube

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// Config says where a Runtime works and with what.
type Config struct {
	API       *rest.Config            // see Connect
	Namespace string                  // the agent's own
	Keys      string                  // the Secret there from which the keys of runs are derived; made if it is not there
	Tenants   map[string]render.Place // where the runs of each tenant are brought up; Cluster is filled in here
	Cluster   func() string           // uid of this cluster at the hub, "" while it has not joined; nil: never
	// TenantOf says whose a job is. Nil, or false: not known, and a job is looked for everywhere.
	TenantOf func(uid string) (tenant string, ok bool)
	Logger   *slog.Logger // default: none
	// KeepLogs keeps the end of the log of each deleted pod, in memory. It needs get on pods/log.
	KeepLogs bool
}

// Limits of what has no deadline of its own: the API server may be silent.
const (
	callLimit = 30 * time.Second // for one Ensure, Collect, or look at a record
	seenLimit = 2 * time.Second  // for a write to be seen in the watches
)

// Runtime keeps the Flink clusters of runs as objects of a Kubernetes cluster.
// All methods may be called from many goroutines; Run has to run for any other
// to answer.
type Runtime struct {
	cfg    Config
	log    *slog.Logger
	client kubernetes.Interface
	apply  dynamic.Interface
	homes  map[string]home   // by tenant
	spaces map[string]*space // by namespace
	bell   *bell
	ring   *keys.Ring
	events *events
	wake   wakes
	kept   lastLogs
	dying  chan joblog.Log // of pods that are being deleted
	exited chan struct{}   // a JobManager's container has ended; size 1

	memo           memo
	resizeRefusals resizeRefusals

	masterMu sync.Mutex // guards those below; held while master is read, so that it is once
	master   []byte
	leaving  bool // the agent goes for good: nobody makes its master secret again
}

// Connect finds the API server: by a kubeconfig file, or as a pod of its cluster
// if there is none. A pod goes straight to it: the proxy of its environment is for
// the way out of the cluster.
func Connect(kubeconfig string) (*rest.Config, error) {
	var cfg *rest.Config
	var err error
	if kubeconfig == "" {
		if cfg, err = rest.InClusterConfig(); err == nil {
			direct(cfg)
		}
	} else {
		cfg, err = clientcmd.BuildConfigFromFlags("", kubeconfig)
	}
	if err != nil {
		return nil, fmt.Errorf("find the API server: %w", err)
	}
	return cfg, nil
}

// direct keeps connections off any proxy.
func direct(cfg *rest.Config) {
	cfg.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil }
}

// New builds a Runtime. It asks the API server for nothing yet.
func New(cfg Config) (*Runtime, error) {
	if cfg.API == nil || cfg.Namespace == "" || cfg.Keys == "" {
		return nil, errors.New("a runtime needs an API server, a namespace of the agent's own, and the name of a Secret there")
	}
	for tenant, place := range cfg.Tenants {
		if place.Namespace == "" {
			return nil, fmt.Errorf("tenant %s has no namespace", tenant)
		}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	api := rest.CopyConfig(cfg.API)
	api.UserAgent = Manager
	api.QPS = -1 // the reconciler bounds what goes on at once, and the API server shares itself out fairly
	api.WarningHandler = rest.NoWarnings{}
	api.ContentType, api.AcceptContentTypes = runtime.ContentTypeProtobuf, runtime.ContentTypeProtobuf+","+runtime.ContentTypeJSON
	client, err := kubernetes.NewForConfig(api)
	if err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	apply, err := dynamic.NewForConfig(api)
	if err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	metadataClient, err := metadata.NewForConfig(api)
	if err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	r := &Runtime{cfg: cfg, log: cfg.Logger, client: client, apply: apply, bell: newBell(), homes: map[string]home{}, spaces: map[string]*space{}}
	r.ring = keys.NewRing(r.masterSecret)
	r.events = newEvents(client)
	r.dying = make(chan joblog.Log, keptLogs)
	r.exited = make(chan struct{}, 1)
	for tenant, place := range cfg.Tenants {
		if r.homes[tenant], err = homeIn(place); err != nil {
			return nil, fmt.Errorf("tenant %s: %w", tenant, err)
		}
		if r.spaces[place.Namespace] == nil {
			if r.spaces[place.Namespace], err = newSpace(client, metadataClient, place.Namespace, r.changed); err != nil {
				return nil, err
			}
		}
	}
	return r, nil
}

// HTTPClient is for the REST of runs: it proves the agent to each with that run's keys, and calls the JobManager that leads.
func (r *Runtime) HTTPClient(dial keys.Dial) *http.Client {
	return r.ring.DirectHTTPClient(dial, r.leaderAddress)
}

// home is where the runs of a tenant are made, and what they get there; see flink.Room.
type home struct {
	namespace, gives string
	disks            flink.Disks
	defaults         *flink.Defaults
	settings         string // fingerprint of all that shapes a run, except its image
}

// homeIn is a tenant's home. What a run gets does not change when its cluster joins a hub.
func homeIn(p render.Place) (home, error) {
	p.Cluster = ""
	h := home{namespace: p.Namespace, disks: p.Disk.Disks(), defaults: &flink.Defaults{Images: p.Images}}
	var err error
	if h.gives, err = fingerprint(p); err != nil {
		return home{}, err
	}
	p.Images, p.Allow, p.JobAccounts = nil, nil, nil
	h.settings, err = fingerprint(p)
	return h, err
}

func fingerprint(p render.Place) (string, error) {
	text, err := json.Marshal(p)
	if err != nil {
		return "", fmt.Errorf("write down what its runs get: %w", err)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:6]), nil
}

// homeOf is the home of a job's tenant, nothing while it is not known whose the job is. A tenant that has none is an error:
// what it had in a namespace that is not looked into may run on.
func (r *Runtime) homeOf(uid string) (home, error) {
	if r.cfg.TenantOf == nil {
		return home{}, nil
	}
	tenant, known := r.cfg.TenantOf(uid)
	if !known {
		return home{}, nil
	}
	h, ok := r.homes[tenant]
	if !ok {
		return home{}, homeless(tenant)
	}
	return h, nil
}

func homeless(tenant string) error {
	return fmt.Errorf("tenant %s has no namespace in this cluster: add it, with its namespace, to tenants[] in the values of the agent's chart", tenant)
}

// place is where the runs of a tenant are brought up.
func (r *Runtime) place(tenant string) (render.Place, bool) {
	p, ok := r.cfg.Tenants[tenant]
	if r.cfg.Cluster != nil {
		p.Cluster = r.cfg.Cluster()
	}
	return p, ok
}

// settled returns a job's home, and the spaces in which it may have anything, in
// order. It is an error if one of them that counts cannot be seen now.
func (r *Runtime) settled(uid string) (own home, out []*space, err error) {
	if own, err = r.homeOf(uid); err != nil {
		return home{}, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(r.spaces)) {
		s := r.spaces[name]
		switch err := s.health(); {
		case err == nil:
			out = append(out, s)
		case own.namespace == "" || own.namespace == name:
			return home{}, nil, unseen(name, err)
		}
	}
	return own, out, nil
}

// await returns true when seen says so, false after a while. What was written is
// usually in the watches within milliseconds, and a decision on what was before
// it costs no more than a useless look.
func (r *Runtime) await(ctx context.Context, most time.Duration, seen func() bool) bool {
	limit := time.NewTimer(most)
	defer limit.Stop()
	for {
		rung := r.bell.heard()
		if seen() {
			return true
		}
		select {
		case <-rung:
		case <-limit.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// bell tells many who wait that something changed.
type bell struct {
	mu   sync.Mutex
	next chan struct{} // closed at the next ring
}

func newBell() *bell { return &bell{next: make(chan struct{})} }

func (b *bell) heard() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.next
}

func (b *bell) ring() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.next)
	b.next = make(chan struct{})
}
