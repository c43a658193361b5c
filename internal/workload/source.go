package workload

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/spiffe/go-spiffe/v2/bundle/x509bundle"
	"github.com/spiffe/go-spiffe/v2/svid/x509svid"
	"github.com/spiffe/go-spiffe/v2/workloadapi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// retryEvery is the time between two tries to reach a Workload API, which is on this machine.
const retryEvery = 2 * time.Second

// Config is the section spiffe of the hub's and the agent's file. The zero value means no Workload API.
type Config struct {
	// Socket is the address of the Workload API, such as unix:///run/spire/agent.sock.
	Socket string `yaml:"socket"`
	// ID chooses among several SVIDs of this process. Empty: the first.
	ID string `yaml:"id,omitempty"`
}

// Enabled reports whether a Workload API is configured.
func (c Config) Enabled() bool { return c.Socket != "" }

// Validate names every fault at once.
func (c Config) Validate() error {
	var errs []error
	switch {
	case c == Config{}:
	case c.Socket == "":
		errs = append(errs, errors.New("spiffe.socket: is required with spiffe.id: the Workload API, such as unix:///run/spire/agent.sock"))
	case !strings.HasPrefix(c.Socket, "unix:///") || workloadapi.ValidateAddress(c.Socket) != nil:
		errs = append(errs, fmt.Errorf("spiffe.socket: %q: must be unix:// and an absolute path, such as unix:///run/spire/agent.sock", c.Socket))
	}
	if err := identity.CheckWorkloadID(c.ID); c.ID != "" && err != nil {
		errs = append(errs, fmt.Errorf("spiffe.id: %w", err))
	}

	return errors.Join(errs...)
}

// Source is the SVID and the bundles of this moment. Its methods are safe for concurrent use; Run is called once.
type Source struct {
	cfg     Config
	log     *slog.Logger
	changed chan struct{} // size 1

	mu      sync.Mutex // guards what follows
	svid    *x509svid.SVID
	denied  bool // the Workload API has withdrawn svid
	bundles *x509bundle.Set
	overdue *time.Timer // warns when the SVID is overdue; nil: there is none
	failure string      // why there are no updates; empty: there are, or Run has only just begun
}

// New makes a source that has nothing until Run or Fetch.
func New(cfg Config, log *slog.Logger) *Source {
	return &Source{cfg: cfg, log: log, changed: make(chan struct{}, 1), bundles: x509bundle.NewSet()}
}

// Changed gets a signal (never more than one is held) after each new SVID. One receiver.
func (s *Source) Changed() <-chan struct{} { return s.changed }

// Fetch asks the Workload API once. Trouble tells how that went.
func (s *Source) Fetch(ctx context.Context) {
	got, err := workloadapi.FetchX509Context(ctx, workloadapi.WithAddr(s.cfg.Socket))
	if err != nil {
		s.fail(err)

		return
	}
	s.update(got)
}

// Run follows the Workload API until ctx ends. No trouble with it ends Run.
func (s *Source) Run(ctx context.Context) error {
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stopWarning()
	}()
	for {
		// Each try has a client of its own: gRPC would wait up to two minutes before it dials again.
		once, stop := context.WithCancel(ctx)
		w := watcher{source: s, ctx: once, stop: stop}
		if err := workloadapi.WatchX509Context(once, w, workloadapi.WithAddr(s.cfg.Socket)); err != nil {
			w.OnX509ContextWatchError(err)
		}
		stop()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(retryEvery):
		}
	}
}

// watcher ends its watch at the first error.
type watcher struct {
	source *Source
	ctx    context.Context
	stop   func()
}

// OnX509ContextUpdate implements workloadapi.X509ContextWatcher.
func (w watcher) OnX509ContextUpdate(got *workloadapi.X509Context) { w.source.update(got) }

// OnX509ContextWatchError implements workloadapi.X509ContextWatcher.
func (w watcher) OnX509ContextWatchError(err error) {
	if w.ctx.Err() == nil {
		w.source.fail(err)
	}
	w.stop()
}

func (s *Source) update(got *workloadapi.X509Context) {
	var offered []string
	for _, svid := range got.SVIDs {
		if s.cfg.ID == "" || svid.ID.String() == s.cfg.ID {
			s.use(svid, got.Bundles)

			return
		}
		offered = append(offered, svid.ID.String())
	}
	s.report(fmt.Sprintf("has no SVID for spiffe.id %s, only for %s: correct spiffe.id", s.cfg.ID, strings.Join(offered, ", ")))
}

func (s *Source) use(svid *x509svid.SVID, bundles *x509bundle.Set) {
	s.mu.Lock()
	fresh, back := s.svid == nil || s.denied || !s.svid.Certificates[0].Equal(svid.Certificates[0]), s.failure != ""
	s.svid, s.bundles, s.failure, s.denied = svid, bundles, "", false
	if fresh {
		s.stopWarning()
		s.overdue = time.AfterFunc(time.Until(overdueAt(svid)), func() { s.log.Warn("the SVID was not renewed", telemetry.KeyError, s.Trouble()) })
	}
	s.mu.Unlock()
	if fresh || back {
		s.log.Info("received an SVID from the Workload API", "id", svid.ID.String(), "until", svid.Certificates[0].NotAfter)
	}
	if fresh {
		select {
		case s.changed <- struct{}{}:
		default:
		}
	}
}

// overdueAt is when a quarter of an SVID's lifetime is left. Issuers renew at about half of it.
func overdueAt(svid *x509svid.SVID) time.Time {
	leaf := svid.Certificates[0]

	return leaf.NotAfter.Add(-leaf.NotAfter.Sub(leaf.NotBefore) / 4)
}

// stopWarning needs mu.
func (s *Source) stopWarning() {
	if s.overdue != nil {
		s.overdue.Stop()
	}
}

func (s *Source) fail(err error) {
	st := status.Convert(err)
	if st.Code() == codes.PermissionDenied {
		s.mu.Lock()
		s.denied = true
		s.mu.Unlock()
		s.report(fmt.Sprintf("has no SVID for this process (%s): register it, in SPIRE with `spire-server entry create`", st.Message()))

		return
	}
	why := st.Message()
	if i := strings.LastIndex(why, ": "); i >= 0 && st.Code() == codes.Unavailable {
		why = strings.Trim(why[i+2:], `"`) // the cause, without gRPC's wrapping
	}
	s.report(fmt.Sprintf("does not answer (%s): check spiffe.socket, and that the SPIFFE agent runs on this machine", why))
}

// report logs only the beginning of trouble: a Workload API can be gone for hours.
func (s *Source) report(failure string) {
	s.mu.Lock()
	first := s.failure == ""
	s.failure = failure
	s.mu.Unlock()
	if first {
		s.log.Warn("no updates from the Workload API", telemetry.KeyError, s.Trouble())
	}
}

// Current is the ID and the end of the last SVID; zero before the first.
func (s *Source) Current() (id string, notAfter time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.svid == nil {
		return "", time.Time{}
	}

	return s.svid.ID.String(), s.svid.Certificates[0].NotAfter
}

// Valid reports whether there is an SVID that has neither expired nor been withdrawn.
func (s *Source) Valid() bool {
	_, notAfter := s.Current()
	s.mu.Lock()
	defer s.mu.Unlock()

	return !s.denied && time.Now().Before(notAfter)
}

// Trouble is what is wrong and what to do; "" when all is well.
func (s *Source) Trouble() string {
	_, notAfter := s.Current()
	s.mu.Lock()
	failure, denied, overdue := s.failure, s.denied, s.svid != nil && !time.Now().Before(overdueAt(s.svid))
	s.mu.Unlock()
	api, end := "the Workload API at "+s.cfg.Socket, notAfter.UTC().Format(time.RFC3339)
	switch valid := time.Now().Before(notAfter); {
	case failure == "" && valid && !overdue:
		return ""
	case failure == "" && valid:
		return fmt.Sprintf("the SVID expires %s, and %s has not renewed it: check the SPIFFE agent and its server", end, api)
	case failure == "" && notAfter.IsZero():
		return "waiting for the first SVID from " + api
	case failure == "":
		return fmt.Sprintf("the SVID expired %s, and %s has sent no new one: check the SPIFFE agent and its server", end, api)
	case notAfter.IsZero() || denied:
		return api + " " + failure
	case valid:
		return fmt.Sprintf("%s %s. The last SVID is valid until %s", api, failure, end)
	}

	return fmt.Sprintf("%s %s. The last SVID expired %s", api, failure, end)
}
