package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	providerTimeout = 5 * time.Second
	keysLast        = time.Hour // then the hub reads them again, and forgets those that the provider has withdrawn
	maxName         = 254
	userRemedy      = "must be 1 to 254 printable characters"
)

// provider verifies the ID tokens of one issuer for one audience.
type provider struct {
	cfg    OIDC
	client *http.Client // repeats answers: see throttle
	direct *http.Client
	log    *slog.Logger
	warn   rate.Sometimes

	mu       sync.Mutex // guards those below
	verifier *oidc.IDTokenVerifier
	renewAt  time.Time
}

func newProvider(cfg OIDC, log *slog.Logger) (*provider, error) {
	transport, err := access.ProviderTransport(cfg.CAFile)
	if err != nil {
		return nil, fmt.Errorf("access.oidc.caFile: %w", err)
	}

	return &provider{
		cfg: cfg, log: log, warn: rate.Sometimes{Interval: time.Minute},
		client: &http.Client{Transport: &throttle{next: transport}, Timeout: providerTimeout},
		direct: &http.Client{Transport: transport, Timeout: providerTimeout},
	}, nil
}

func (p *provider) verify(ctx context.Context, raw string) (access.Principal, error) {
	return p.verifyNonce(ctx, raw, "")
}

// verifyNonce also requires a nonce, unless that is empty.
func (p *provider) verifyNonce(ctx context.Context, raw, nonce string) (access.Principal, error) {
	verifier, err := p.current(ctx)
	if err != nil {
		return access.Principal{}, p.down(err)
	}
	token, err := verifier.Verify(ctx, raw)
	if _, expired := errors.AsType[*oidc.TokenExpiredError](err); expired {
		return access.Principal{}, refuse("the login has expired; run `waterwheel login`")
	}
	switch {
	case err != nil && strings.Contains(err.Error(), "fetching keys"): // the library has no type for it
		return access.Principal{}, p.down(err)
	case err != nil:
		return access.Principal{}, refuse("the ID token is not valid for this hub (%.200s); run `waterwheel login`", err)
	case nonce != "" && token.Nonce != nonce:
		return access.Principal{}, refuse("the ID token belongs to another login; sign in again")
	}
	var claims map[string]any
	if err := token.Claims(&claims); err != nil {
		return access.Principal{}, refuse("the claims of the ID token cannot be read")
	}
	person, err := p.cfg.person(claims)
	person.IssuedAt, person.ExpiresAt = token.IssuedAt, token.Expiry

	return person, err
}

// down logs why the provider cannot be used. The caller is not verified, and gets no detail.
func (p *provider) down(cause error) error {
	p.warn.Do(func() { p.log.Warn("the OpenID Connect provider cannot be used", telemetry.Err(cause)) })

	return fmt.Errorf("%w: try again later. Tokens and certificates still work; the hub's log has the reason", access.ErrProviderDown)
}

// current returns the verifier. While the provider is down, the last one stays in use with the keys that it has.
func (p *provider) current(ctx context.Context) (*oidc.IDTokenVerifier, error) {
	p.mu.Lock()
	have, due := p.verifier, !time.Now().Before(p.renewAt)
	if have != nil && due {
		p.renewAt = time.Now().Add(time.Minute) // one call renews, the others do not wait for it
	}
	p.mu.Unlock()
	if have != nil && !due {
		return have, nil
	}
	found, err := oidc.NewProvider(oidc.ClientContext(ctx, p.client), p.cfg.Issuer)
	if err != nil {
		if have != nil {
			return have, nil
		}

		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.verifier, p.renewAt = found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}), time.Now().Add(keysLast)

	return p.verifier, nil
}

// person is the caller that the claims of a verified ID token describe.
func (o *OIDC) person(claims map[string]any) (access.Principal, error) {
	nameClaim := cmp.Or(o.NameClaim, "email")
	name, _ := claims[nameClaim].(string)
	verified, said := claims["email_verified"]
	party, _ := claims["azp"].(string)
	switch {
	case party != "" && party != o.ClientID:
		return access.Principal{}, refuse("the ID token was issued to another client than %s; run `waterwheel login`", o.ClientID)
	case !isUserName(name):
		return access.Principal{}, refuse("the claim %s of the ID token %s; an admin of the hub can choose another in access.oidc.nameClaim", nameClaim, userRemedy)
	case nameClaim == "email" && said && verified != true && verified != "true":
		return access.Principal{}, refuse("the provider has not verified the address %s", name)
	}
	var groups []string
	switch value := claims[cmp.Or(o.GroupsClaim, "groups")].(type) {
	case string:
		groups = []string{value}
	case []any:
		for _, v := range value {
			if group, ok := v.(string); ok {
				groups = append(groups, group)
			}
		}
	}

	return access.Principal{Name: access.UserName(name), Kind: access.ByLogin, Groups: groups, Grants: o.grants(name, groups)}, nil
}

func isUserName(name string) bool {
	return name != "" && len(name) <= maxName && !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) })
}

// Login says where people sign in; the issuer is empty if they cannot.
func (s *Service) Login() (issuer, clientID string, scopes []string) {
	if s.provider == nil {
		return "", "", nil
	}
	cfg := s.provider.cfg
	if len(cfg.Scopes) == 0 {
		return cfg.Issuer, cfg.ClientID, []string{"email", "profile", oidc.ScopeOfflineAccess}
	}

	return cfg.Issuer, cfg.ClientID, cfg.Scopes
}
