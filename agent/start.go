package agent

import (
	"context"
	"crypto/tls"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/goccy/go-yaml"
	"google.golang.org/grpc/credentials"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/waterwheel-io/waterwheel/agent/disk"
	"github.com/waterwheel-io/waterwheel/agent/internal/vitals"
	"github.com/waterwheel-io/waterwheel/agent/kube/lease"
	"github.com/waterwheel-io/waterwheel/agent/kube/store"
	"github.com/waterwheel-io/waterwheel/agent/session"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

const (
	stuckAfter   = time.Minute
	settledAfter = 30 * time.Second // of running; until then the watches fill their caches, which is a part of the start
	tellWithin   = 3 * time.Second  // a hub that does not answer delays a start, or an exit, no longer
)

// startWatch tells the hub when the agent's start fails. Otherwise the hub would see only a lost cluster.
type startWatch struct {
	cfg  Config
	deps Deps

	isSettled atomic.Bool
}

// build calls builder, which loads the agent's records. A process that was killed could say nothing, so its successor tells the
// hub first, before it meets the same end.
func (w *startWatch) build(ctx context.Context, builder func() (*Agent, error)) (*Agent, error) {
	if lastDied := w.deps.process.Starts.Open(time.Now()); lastDied {
		w.tell(ctx, agenthealth.Killed, "")
	}
	building, built := context.WithCancel(ctx)
	defer built()
	go w.tellWhileStuck(building)
	a, err := builder()
	if err != nil {
		return nil, err
	}
	settle := time.AfterFunc(settledAfter, func() {
		w.isSettled.Store(true)
		w.deps.process.Starts.Close()
	})
	context.AfterFunc(ctx, func() { settle.Stop() })
	return a, nil
}

func (w *startWatch) tellWhileStuck(building context.Context) {
	for {
		select {
		case <-building.Done():
			return
		case <-time.After(stuckAfter):
			w.tell(building, agenthealth.Stuck, "")
		}
	}
}

// end takes the error with which the agent ends.
func (w *startWatch) end(ctx context.Context, err error) {
	w.deps.process.Starts.Close()
	wasStopped := ctx.Err() != nil || errors.Is(err, lease.ErrLost)
	if err != nil && !wasStopped && !w.isSettled.Load() {
		w.tell(ctx, causeOfFailedStart(err), err.Error())
	}
}

func causeOfFailedStart(err error) agenthealth.Cause {
	switch {
	case errors.Is(err, store.ErrNoCRD):
		return agenthealth.NoCRD
	case apierrors.IsForbidden(err), apierrors.IsUnauthorized(err):
		return agenthealth.Forbidden
	case errors.Is(err, syscall.EADDRINUSE):
		return agenthealth.AddressInUse
	case isDiskError(err):
		return agenthealth.Disk
	case errors.Is(err, disk.ErrDamaged):
		return agenthealth.DamagedRecords
	}
	return agenthealth.Other
}

func isDiskError(err error) bool {
	_, ofFile := errors.AsType[*fs.PathError](err)
	return ofFile && errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EROFS)
}

// tell tries once: the next start tells the hub again.
func (w *startWatch) tell(ctx context.Context, cause agenthealth.Cause, text string) {
	if w.cfg.Jobs.keepsTexts() {
		text = "" // an error can quote an object that a job has written
	}
	report := w.deps.process.Report()
	report.Memory = 0 // that of a process which has loaded nothing would look healthy
	report.FailedStart = &agenthealth.FailedStart{Cause: cause, Text: text, AgentVersion: w.deps.Version}
	ctx, cancel := context.WithTimeout(ctx, tellWithin)
	defer cancel()
	sent := make(chan error, 1)
	go func() { sent <- w.send(ctx, report) }() // reading the identity from its Secret does not end with ctx
	var err error
	select {
	case err = <-sent:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		w.deps.Logger.Info("the hub was not told of the failed start", "cause", cause, telemetry.Err(err))
	}
}

func (w *startWatch) send(ctx context.Context, report *agenthealth.Report) error {
	config := existingIdentity(ctx, w.cfg)
	if config == nil {
		return errors.New("the agent has not joined, or cannot read its identity")
	}
	return session.ReportFailedStart(ctx, session.Config{
		Address: w.cfg.Hub.Address, DialContext: w.deps.Dial, Credentials: credentials.NewTLS(config), AgentVersion: w.deps.Version,
	}, report)
}

// existingIdentity is what the agent can connect with, without its records and without a write; nil: it has none.
func existingIdentity(ctx context.Context, cfg Config) *tls.Config {
	if cfg.SPIFFE.Enabled() {
		source := workload.New(cfg.SPIFFE, slog.New(slog.DiscardHandler))
		if source.Fetch(ctx); !source.Valid() {
			return nil
		}
		return source.Client(cfg.Hub.SPIFFEID)
	}
	member := memberOf(cfg)
	if member == nil {
		return nil
	}
	return identity.ClientTLS(identity.Client{Source: member.Source, TrustDomain: cfg.Hub.TrustDomain})
}

// ReportInvalidConfig tells the hub that the agent cannot start with this file, if the file still leads to the hub and to the
// agent's identity. It sends no text, since the mistake may be in the owner's policy. It writes nothing.
func ReportInvalidConfig(ctx context.Context, path, version string) {
	var cfg Config
	if text, err := os.ReadFile(path); err != nil || yaml.Unmarshal(text, &cfg) != nil {
		return
	}
	if cfg.setDefaults(); cfg.Hub.Address == "" || cfg.validateTrust() != nil {
		return
	}
	log := slog.New(slog.DiscardHandler)
	w := startWatch{cfg: cfg, deps: Deps{Version: version, Logger: log, process: vitals.Begin("", log)}}
	w.tell(ctx, agenthealth.Configuration, "")
}
