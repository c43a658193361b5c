package enrol

import (
	"context"
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Config says how to become and stay a member. All but Dial, one of Dir and Keeper, one of TokenFile and Token, and one of
// BundleFile and Pin are required.
type Config struct {
	Dir          string        // holds the key and the SVID; made if missing
	Keeper       Keeper        // holds them instead
	Site         func() string // names where the agent's records are; nil: nowhere
	TokenFile    string        // the join token; deleted once it was used
	Token        Token         // the join token instead
	TokenStays   time.Duration // how long a used token is left where it was, for what put it there to see it
	BundleFile   string        // trusted roots in PEM, for the first contact and beside the hub's later bundles
	Pin          string        // of the hub's root, instead of a bundle: see identity.Pin
	TrustDomain  string
	Hub          string // host:port
	AgentVersion string
	Dial         func(ctx context.Context, addr string) (net.Conn, error) // nil: TCP, through a proxy if the environment names one
	Welcomed     func() bool                                              // the hub lets this agent in now; nil: it is taken to
	Outdated     func() time.Time                                         // when the hub last refused the certificate as no longer valid; nil or zero: it does not
	Joining      func(context.Context) error                              // has what was recorded of the stream begin anew; nil: nothing was
	Logger       *slog.Logger
}

const (
	// look is how often the token file and the clock are looked at: a timer alone would miss a machine's sleep.
	look = 5 * time.Second
	// spread is how far from half life a renewal may be, as a part of the life, so that a fleet does not renew at once.
	spread = 0.1
)

const (
	retryMin = time.Second
	joinMax  = time.Minute     // between tries to join
	renewMax = 5 * time.Minute // between tries to renew; less when the end is near
)

// between is how long to wait at most before another try at what failed: an eighth of what is left of an SVID, so that
// there are always several tries before its end.
func between(s *svid, now time.Time) run.Backoff {
	most := joinMax
	if s != nil && now.Before(s.notAfter()) {
		most = min(renewMax, s.notAfter().Sub(now)/8)
	}

	return run.Backoff{Min: retryMin, Max: max(retryMin, most)}
}

// Status is what there is to say about the membership.
type Status struct {
	Cluster  string      // name that the hub knows the cluster by; "" before joining
	ID       identity.ID // zero before joining
	NotAfter time.Time   // end of the SVID
	Message  string      // what is wrong and what to do, in one sentence; "" when all is well

	WorkloadID string // in place of ID, of an SVID from a Workload API
}

// Agent is the membership of one agent. Its methods are safe for concurrent use; Run is called once.
type Agent struct {
	cfg       Config
	enrolment *ecdsa.PrivateKey // proves the enrolment, and nothing else
	rotated   chan struct{}     // size 1
	joined    chan struct{}     // closed with the first SVID

	// Owned by Run.
	key      *ecdsa.PrivateKey // of a request to join
	refused  string            // token that the hub refused for good
	spent    time.Time         // when a token was used that is not destroyed yet
	outcast  time.Time         // when the hub last refused to reattest
	absent   time.Time         // end of the certificate of which that was logged
	spare    bool              // a token may be there that nobody needs
	lookAt   time.Time         // when a token is looked for though the certificate lasts
	takenAt  time.Time         // when this life of the agent last got an SVID
	outdated bool              // the hub has refused that SVID since
	seenAt   time.Time         // when the identity was last seen where it is kept

	saving sync.Mutex // held while an SVID is saved and put to use

	mu      sync.Mutex // guards what follows
	svid    *svid
	cert    *tls.Certificate
	astray  string // what stray said of svid
	message string
}

// New reads what an earlier life left, and makes the keys that are missing. It does not touch the network.
func New(cfg Config) (*Agent, error) {
	if cfg.BundleFile == "" && cfg.Pin == "" {
		return nil, errors.New("the hub's root is required: set hub.caFile or hub.caPin")
	}
	if cfg.Keeper == nil {
		cfg.Keeper = directory(cfg.Dir)
	}
	if cfg.Token == nil {
		cfg.Token = tokenFile(cfg.TokenFile)
	}
	if cfg.Site == nil {
		cfg.Site = func() string { return "" }
	}
	key, err := loadOrMakeKey(cfg.Keeper, keyFile)
	if err != nil {
		return nil, err
	}
	enrolment, err := loadOrMakeKey(cfg.Keeper, enrolmentFile)
	if err != nil {
		return nil, err
	}
	a := &Agent{cfg: cfg, key: key, enrolment: enrolment, rotated: make(chan struct{}, 1), joined: make(chan struct{}), spare: true}
	kept, err := loadSVID(cfg.Keeper, key)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, err
	default:
		if err := a.use(kept); err != nil {
			return nil, fmt.Errorf("using the SVID in %s: %w", cfg.Keeper, err)
		}
		close(a.joined)
	}

	return a, nil
}

// Source is the agent's identity for the session. It has no certificate before the agent has joined.
func (a *Agent) Source() identity.Source { return (*source)(a) }

// TLS is the configuration for the session's connections to the hub.
func (a *Agent) TLS() *tls.Config {
	return identity.ClientTLS(identity.Client{Source: a.Source(), TrustDomain: a.cfg.TrustDomain})
}

// Wait returns nil when the agent has an SVID, which may have ended; an error only if ctx ends first.
func (a *Agent) Wait(ctx context.Context) error {
	select {
	case <-a.joined:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Rotated gets a signal (never more than one is held) after each new SVID. One receiver.
func (a *Agent) Rotated() <-chan struct{} { return a.rotated }

// Receipt is the hub's signed record of this cluster; nil: it has none.
func (a *Agent) Receipt() []byte {
	if s := a.current(); s != nil {
		return s.receipt
	}

	return nil
}

// Status is the membership of this moment.
func (a *Agent) Status() Status {
	a.mu.Lock()
	kept, message, astray := a.svid, a.message, a.astray
	a.mu.Unlock()
	if kept == nil {
		return Status{Message: message}
	}
	if astray != "" && !a.welcome() {
		message = astray
	}

	return Status{Cluster: kept.cluster, ID: kept.id, NotAfter: kept.notAfter(), Message: message}
}

// Run joins if need be, renews, and comes back after an absence, until ctx ends. No trouble with the hub or a token ends it.
func (a *Agent) Run(ctx context.Context) error {
	if m := a.Status().Message; m != "" {
		a.cfg.Logger.Warn("membership needs attention", "message", m)
	}
	failed := 0
	for {
		a.discardSpare(time.Now())
		a.keep(time.Now())
		wait, err := a.step(ctx)
		a.discardSpent(time.Now())
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			wait = between(a.current(), time.Now()).Next(failed, rand.Float64())
			failed++
			a.say(err.Error())
		} else {
			failed = 0
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()

			return ctx.Err()
		}
	}
}

// discardSpare destroys a token that was given to an agent which is a member already, as an installation that is typed
// again does: nobody else is to find it. That it is not needed is known when the hub has let the agent in without.
func (a *Agent) discardSpare(now time.Time) {
	if s := a.current(); !a.spare || s == nil || !now.Before(s.notAfter()) || !a.welcome() {
		return
	}
	a.spare = false
	if err := a.cfg.Token.Discard(); err != nil {
		a.cfg.Logger.Warn("cannot delete the unneeded join token", telemetry.Err(err))
	}
}

// discardSpent destroys a token that was used, once it has stayed long enough. An agent that ends before does it when it
// starts again.
func (a *Agent) discardSpent(now time.Time) {
	if a.spent.IsZero() || now.Sub(a.spent) < a.cfg.TokenStays {
		return
	}
	a.spent = time.Time{}
	if err := a.cfg.Token.Discard(); err != nil {
		// It is worth nothing any more.
		a.cfg.Logger.Warn("cannot delete the used join token", telemetry.Err(err))
	}
}

// step does what is due now and says when to look again. An error is worth another try.
func (a *Agent) step(ctx context.Context) (time.Duration, error) {
	now, s := time.Now(), a.current()
	at := situation{refused: a.outcast, outdated: a.isOutdated()}
	if s != nil {
		at.member, at.notAfter, at.renewAt = true, s.notAfter(), s.renewAt
	}
	token := ""
	if s == nil || at.ended(now) || a.shutOut(now) {
		var err error
		if token, err = a.cfg.Token.Read(); err != nil {
			return 0, err
		}
		at.token = token != "" && token != a.refused
		if !at.token {
			a.lookAt = now.Add(patience)
		}
	}
	switch due(at, now) {
	case joining:
		return a.join(ctx, token, s)
	case proving:
		return a.reattest(ctx, s)
	case renewing:
		if err := a.renew(ctx, s); err != nil {
			return 0, fmt.Errorf("certificate cannot be renewed (it expires %s): %w", s.notAfter().UTC().Format(time.RFC3339), err)
		}
	case rest:
		if s == nil && token == "" {
			a.say(fmt.Sprintf("not joined: put a join token into %s", a.cfg.Token))
		}
		if s != nil && now.Before(s.renewAt) {
			if a.welcome() {
				a.say("") // what was wrong with a token is of no interest any more
			}

			return min(look, s.renewAt.Sub(now)), nil
		}
	}

	return look, nil // what to do was said when something was refused
}

// join trades the token for an SVID. old is the one of before, if there is one.
func (a *Agent) join(ctx context.Context, token string, old *svid) (time.Duration, error) {
	got, err := a.enrol(ctx, token)
	if permanent(err) {
		a.refused = token
		a.say(fmt.Sprintf("join token refused: %s", text(err)))

		return look, nil
	}
	if err != nil && old != nil && time.Now().Before(old.notAfter()) {
		return 0, fmt.Errorf("the hub refuses this agent, and joining with the new token failed: %s", text(err))
	}
	if err != nil {
		return 0, fmt.Errorf("not joined: %s", text(err))
	}
	misplaced, err := a.misplaced(ctx, got, old)
	if err != nil {
		return 0, fmt.Errorf("not joined: %s", text(err))
	}
	if misplaced {
		a.refused = token
		a.say(fmt.Sprintf("join token is for %s, but the identity in %s belongs to %s: to join another cluster, start with an empty identity",
			got.id, a.cfg.Keeper, old.id))

		return look, nil
	}
	if a.cfg.Joining != nil {
		if err := a.cfg.Joining(ctx); err != nil {
			return 0, err
		}
	}
	if err := a.take(got); err != nil {
		return 0, err
	}
	a.spent, a.spare = time.Now(), false
	a.cfg.Logger.Info("joined", telemetry.KeyCluster, got.cluster, "id", got.id.String(), "until", got.notAfter())

	return look, nil
}

// misplaced reports whether a token was for another cluster than the one here, which its hub would let in again. That of one
// that was removed is no mistake.
func (a *Agent) misplaced(ctx context.Context, got, old *svid) (bool, error) {
	if old == nil || got.id == old.id || !sameHub(got.roots(), old.roots()) {
		return false, nil
	}
	_, err := a.requestReturn(ctx, old)
	switch {
	case permanent(err):
		return false, nil
	case status.Code(err) == codes.Unimplemented: // a hub of before this was thought of does not say
		return true, nil
	}

	return err == nil, err
}

// reattest proves the enrolment for an SVID after the one that ended. Only a hub that refuses for good makes it a
// person's matter; it is asked again all the same, now and then.
func (a *Agent) reattest(ctx context.Context, ended *svid) (time.Duration, error) {
	if !a.absent.Equal(ended.notAfter()) {
		a.absent = ended.notAfter()
		a.cfg.Logger.Info("requesting a new certificate with the enrolment key", "why", ended.end())
	}
	got, err := a.requestReturn(ctx, ended)
	if permanent(err) || status.Code(err) == codes.Unimplemented { // the latter by a hub of before this was thought of
		a.outcast = time.Now()
		a.cfg.Logger.Warn("the hub refused a new certificate", "why", text(err))
		a.say(inviteAgain(ended, text(err), a.cfg.Token))

		return look, nil
	}
	if err != nil {
		return 0, fmt.Errorf("%s; requesting a new one with the enrolment key; last error: %s", ended.end(), text(err))
	}
	if err := a.take(got); err != nil {
		return 0, err
	}
	a.outcast = time.Time{}
	a.cfg.Logger.Info("received a new certificate with the enrolment key", telemetry.KeyCluster, got.cluster,
		"ended", ended.notAfter(), "until", got.notAfter())

	return look, nil
}

func (a *Agent) renew(ctx context.Context, old *svid) error {
	got, err := a.requestRenewal(ctx, old)
	if err != nil {
		return errors.New(text(err))
	}
	if err := a.take(got); err != nil {
		return err
	}
	a.cfg.Logger.Info("certificate renewed", "until", got.notAfter())

	return nil
}

// take keeps a new SVID, then uses it, then tells the session. The signal comes before the end of Wait, so that a session
// which begins then finds it, and does not replace its first stream at once.
func (a *Agent) take(s *svid) error {
	a.saving.Lock()
	defer a.saving.Unlock()
	first := a.current() == nil
	if err := s.save(a.cfg.Keeper); err != nil {
		return err
	}
	if err := a.use(s); err != nil {
		return err
	}
	a.takenAt, a.outdated = time.Now(), false
	select {
	case a.rotated <- struct{}{}:
	default:
	}
	if first {
		close(a.joined)
	}
	if s.key.Equal(a.key) {
		return nil
	}
	// An agent of before keys changed looks for the SVID's key there: a way back to it.
	if err := keepKey(a.cfg.Keeper, keyFile, s.key); err != nil {
		a.cfg.Logger.Warn("cannot save the certificate's key for older agents", telemetry.Err(err))

		return nil
	}
	a.key = s.key

	return nil
}

func (a *Agent) use(s *svid) error {
	cert, err := identity.TLSCertificate(s.key, s.chain...)
	if err != nil {
		return err
	}
	astray := a.stray(s)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.svid, a.cert, a.astray, a.message = s, cert, astray, ""

	return nil
}

func (a *Agent) current() *svid {
	a.mu.Lock()
	defer a.mu.Unlock()

	return a.svid
}

// say keeps the sentence for Status. It is logged when trouble begins, and as a detail when only its words change: a hub
// can be gone for days.
func (a *Agent) say(message string) {
	a.mu.Lock()
	before := a.message
	a.message = message
	a.mu.Unlock()
	level := slog.LevelDebug
	if before == "" {
		level = slog.LevelWarn
	}
	if before != message && message != "" {
		a.cfg.Logger.Log(context.Background(), level, "membership needs attention", "message", message)
	}
}

// source is the Agent as the session's TLS sees it.
type source Agent

func (s *source) Certificate() *tls.Certificate {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.cert
}

// Roots are those of the hub's last word and those of the bundle file, which may know a root that the hub had not yet
// when this agent last heard of it. Nil, before joining by a pin.
func (s *source) Roots() *x509.CertPool {
	a := (*Agent)(s)
	var roots []*x509.Certificate
	if got := a.current(); got != nil {
		roots = append(roots, got.bundle...)
	}
	if a.cfg.BundleFile != "" {
		more, err := readBundle(a.cfg.BundleFile)
		if err != nil && len(roots) == 0 {
			a.cfg.Logger.Error("trusted roots cannot be read", telemetry.Err(err))
		}
		roots = append(roots, more...)
	}
	if len(roots) == 0 {
		return nil
	}

	return identity.Pool(roots...)
}

// renewAt is when an SVID got at now and ending at notAfter should be followed by the next; random is of [0, 1).
// It counts from the moment it was got, by this machine's clock, and not from its beginning, which lies in the past.
func renewAt(now, notAfter time.Time, random float64) time.Time {
	part := 0.5 + spread*(2*random-1)

	// Round(0): by the wall clock, which goes on while the machine sleeps.
	return now.Add(time.Duration(float64(notAfter.Sub(now)) * part)).Round(0)
}
