package auth

import (
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Service verifies, creates and revokes credentials. Make one with New. It is safe for concurrent use.
type Service struct {
	store    *store.Store
	provider *provider          // nil: people cannot sign in
	renewals singleflight.Group // of the console's sessions

	limits                  RateLimit
	calls, links, anonymous *limiter
	connections             connections
}

// New makes a Service. It does not call the provider, so the hub starts while that is down.
func New(cfg Config, s *store.Store, log *slog.Logger) (*Service, error) {
	service := &Service{store: s, limits: cfg.RateLimit, calls: newLimiter(), links: newLimiter(), anonymous: newLimiter()}
	service.connections.all, service.connections.byAccount = map[net.Conn]*connection{}, map[string][]*connection{}
	if cfg.OIDC == nil {
		return service, nil
	}
	var err error
	service.provider, err = newProvider(*cfg.OIDC, log)

	return service, err
}

// Authenticate finds the caller of a request, and counts the call against its account. authorization is the header of that name;
// cert is the client's certificate, which TLS has verified, or nil. A header counts before a certificate.
func (s *Service) Authenticate(ctx context.Context, authorization string, cert *x509.Certificate) (access.Principal, error) {
	p, err := s.identify(ctx, authorization, cert)
	if err == nil {
		err = s.Check(p)
	}
	if err != nil {
		if s.admitAnonymous(ctx) != nil {
			hold(ctx)
		}

		return p, err
	}
	s.connections.usedBy(ctx, p)

	return p, s.calls.admit(ctx, p.Account(), s.limits.of(p))
}

// TenantTime is the part of the time that the hub may work for the calls of one tenant.
func (s *Service) TenantTime() float64 { return s.limits.tenantTime() }

func (s *Service) identify(ctx context.Context, authorization string, cert *x509.Certificate) (access.Principal, error) {
	scheme, bearer, _ := strings.Cut(authorization, " ")
	bearer = strings.TrimSpace(bearer)
	idToken, accessToken, _ := strings.Cut(bearer, access.TokenSeparator)
	switch {
	case authorization == "" && cert != nil:
		return access.OfCertificate(cert)
	case authorization == "":
		return access.Principal{}, refuse("the call has neither a token nor a client certificate")
	case scheme == access.SessionScheme:
		return s.ofSession(ctx, bearer)
	case !strings.EqualFold(scheme, "Bearer"):
		return access.Principal{}, refuse(`the header Authorization must be "Bearer TOKEN"`)
	case s.provider != nil && strings.Count(idToken, ".") == 2:
		p, err := s.provider.verify(ctx, idToken, accessToken, "")
		p.Grants = s.grantsOf(p)

		return p, err
	}
	hash, err := access.ParseToken(bearer)
	if err != nil {
		return access.Principal{}, refuse("%v", err)
	}
	t, ok := s.store.View().ServiceToken(hash)
	if !ok {
		return access.Principal{}, errNoToken
	}

	return access.Principal{
		Name: access.TokenName(t.Grant.Scope, t.Name), Kind: access.ByToken, Grants: []access.Grant{t.Grant}, ID: hash, ExpiresAt: t.ExpiresAt,
	}, nil
}

var errNoToken = refuse("the token was revoked, or belongs to another hub; an admin creates a new one with `waterwheel token create`")

// Check refuses a caller whose credential has expired or was revoked.
func (s *Service) Check(p access.Principal) error {
	if p.Session != "" {
		if _, err := s.session(p.Session); err != nil {
			return err
		}
	}
	if !time.Now().Before(p.ExpiresAt) {
		remedy := map[access.Kind]string{
			access.ByCertificate: "an admin creates a new one with `waterwheel admin create`",
			access.ByToken:       "an admin creates a new one with `waterwheel token create`",
			access.ByLogin:       "run `waterwheel login`",
		}[p.Kind]

		return refuse("the %s of %s expired at %s; %s", p.Kind, p.Name, stamp(p.ExpiresAt), remedy)
	}
	view := s.store.View()
	switch p.Kind {
	case access.ByToken:
		if _, ok := view.ServiceToken(p.ID); !ok {
			return errNoToken
		}
	case access.ByCertificate:
		if a, _ := view.Admin(p.AdminName()); !a.Revoked.Allows(p.ID) {
			return refuse("admin %s was revoked at %s; another admin can run `waterwheel admin create %[1]s`. "+
				"If none is left, run `waterwheel-hub admin NEW-NAME --offline` on the hub's machine", a.Name, stamp(a.Revoked.At))
		}
	case access.ByLogin:
		if out, ok := view.SignOut(p.Name); ok && !p.IssuedAt.After(out.At) {
			return refuse("an admin signed %s out at %s; run `waterwheel login`", p.Name, stamp(out.At))
		}
		if s.hasLostRole(p) {
			return refuse("a role of %s was revoked; `waterwheel whoami` shows the others", p.Name)
		}
	}

	return nil
}

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s", access.ErrUnauthenticated, fmt.Sprintf(format, args...))
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
