package ca

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// HubLife is how long a certificate of the hub itself is valid. It is never written to disk.
const HubLife = 24 * time.Hour

// HubSource is the hub's own SVID, a new one at half its life, made when it is next asked for. Safe for concurrent use.
type HubSource struct {
	authority *Authority
	names     []string
	log       *slog.Logger

	mu    sync.Mutex // guards what follows
	cert  *tls.Certificate
	made  time.Time      // when one was made last, or tried to be
	under store.Revision // of the roots then
}

// remakeEvery is the least time between two of them, whatever the clock does.
const remakeEvery = time.Minute

// HubSource makes the hub's first SVID, which also stands for the given DNS names and addresses.
func (a *Authority) HubSource(names []string, log *slog.Logger) (*HubSource, error) {
	s := &HubSource{authority: a, names: names, log: log}
	if err := s.make(time.Now()); err != nil {
		return nil, err
	}

	return s, nil
}

// Certificate implements identity.Source. The chain brings the root along, for agents that know no more than its pin.
func (s *HubSource) Certificate() *tls.Certificate {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); due(s.cert.Leaf, now) && now.Sub(s.made) >= remakeEvery || s.under != s.authority.roots().revision {
		if err := s.make(now); err != nil {
			s.log.Error("renewing the hub's certificate failed", telemetry.Err(err))
		}
	}

	return s.cert
}

// Roots implements identity.Source.
func (s *HubSource) Roots() *x509.CertPool { return s.authority.roots().pool }

// WithRetired is the source with the retired roots too. A server that uses it must refuse their certificates in each call, where it
// can tell the client why.
func (s *HubSource) WithRetired() identity.Source { return withRetired{s} }

type withRetired struct{ *HubSource }

// Roots implements identity.Source.
func (s withRetired) Roots() *x509.CertPool { return s.authority.roots().known }

// due reports whether a certificate of the hub is to be followed by the next: half of its life is over, or it has not begun,
// since the clock was set back. Its times are those of the wall clock, which goes on while the machine sleeps.
func due(leaf *x509.Certificate, now time.Time) bool {
	return now.Before(leaf.NotBefore) || !now.Before(leaf.NotAfter.Add(-HubLife/2))
}

func (s *HubSource) make(now time.Time) error {
	s.made, s.under = now, s.authority.roots().revision
	id, err := identity.HubID(s.authority.domain)
	if err != nil {
		return err
	}
	cert, err := s.authority.keyPair(id, HubLife, s.names...)
	if err != nil {
		return err
	}
	s.cert = cert

	return nil
}

// Admin signs an SVID for a person or a machine that calls the admin API, over a new key.
func (a *Authority) Admin(name string, life time.Duration) (*tls.Certificate, error) {
	id, err := identity.AdminID(a.domain, name)
	if err != nil {
		return nil, err
	}

	return a.keyPair(id, life)
}

// keyPair makes a key and a certificate for it, with its root at the chain's end.
func (a *Authority) keyPair(id identity.ID, life time.Duration, names ...string) (*tls.Certificate, error) {
	key, err := identity.NewKey()
	if err != nil {
		return nil, err
	}
	chain, err := a.Issue(id, &key.PublicKey, life, names...)
	if err != nil {
		return nil, err
	}
	if len(chain) == 1 { // of the first root
		chain = append(chain, a.root)
	}

	return identity.TLSCertificate(key, chain...)
}
