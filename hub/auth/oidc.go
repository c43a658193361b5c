package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/coreos/go-oidc/v3/oidc"
	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	providerTimeout = 5 * time.Second
	keysLast        = time.Hour // then the hub reads them again, and forgets those that the provider has withdrawn
	verifiedClaim   = "email_verified"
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

	warnOfNames sync.Once
	infos       *lru.Cache[string, userInfo]
	asking      singleflight.Group

	mu          sync.Mutex // guards those below
	verifier    *oidc.IDTokenVerifier
	renewAt     time.Time
	userInfoURL string
}

func newProvider(cfg OIDC, log *slog.Logger) (*provider, error) {
	transport, err := access.ProviderTransport(cfg.CAFile)
	if err != nil {
		return nil, fmt.Errorf("access.oidc.caFile: %w", err)
	}
	if _, err := cfg.clientSecret(); err != nil {
		return nil, err
	}
	infos, _ := lru.New[string, userInfo](maxCallers) // it fails only for a size below 1

	return &provider{
		infos: infos, cfg: cfg, log: log, warn: rate.Sometimes{Interval: time.Minute},
		client: &http.Client{Transport: &throttle{next: transport}, Timeout: providerTimeout},
		direct: &http.Client{Transport: transport, Timeout: providerTimeout},
	}, nil
}

// clientSecret reads its file each time, so that a new secret needs no restart.
func (o *OIDC) clientSecret() (string, error) {
	if o.ClientSecretFile == "" {
		return "", nil
	}
	text, err := os.ReadFile(o.ClientSecretFile)
	if err != nil {
		return "", fmt.Errorf("access.oidc.clientSecretFile: %w", err)
	}
	secret := strings.TrimSpace(strings.TrimPrefix(string(text), "\ufeff"))
	if secret == "" {
		return "", fmt.Errorf("access.oidc.clientSecretFile: %q: is empty, and must have the client's secret", o.ClientSecretFile)
	}

	return secret, nil
}

// verify returns the person of an ID token, without roles. accessToken and nonce may be empty.
func (p *provider) verify(ctx context.Context, raw, accessToken, nonce string) (access.Principal, error) {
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
	case !slices.ContainsFunc(token.Audience, p.cfg.isClient):
		return access.Principal{}, refuse("the ID token is not valid for this hub (its audience is %.200q); run `waterwheel login`", token.Audience)
	case nonce != "" && token.Nonce != nonce:
		return access.Principal{}, refuse("the ID token belongs to another login; sign in again")
	}
	var claims map[string]any
	if err := token.Claims(&claims); err != nil {
		return access.Principal{}, refuse("the claims of the ID token cannot be read")
	}
	if p.cfg.UserInfo && accessToken != "" {
		if err := p.addUserInfo(ctx, claims, token, accessToken); err != nil {
			return access.Principal{}, err
		}
	}
	person, err := p.cfg.person(claims)
	if person.NameIsUnverified && slices.ContainsFunc(p.cfg.Roles, func(b Binding) bool { return b.User != "" }) {
		p.warnOfNames.Do(func() {
			p.log.Warn("access.oidc.roles names users, and the provider does not say that their addresses are verified. " +
				"If people can change theirs, use groups, or another access.oidc.nameClaim")
		})
	}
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
	p.verifier, p.renewAt = found.Verifier(&oidc.Config{SkipClientIDCheck: true}), time.Now().Add(keysLast) // verify knows both clients
	p.userInfoURL = found.UserInfoEndpoint()

	return p.verifier, nil
}

// person is the caller that the claims of a verified ID token describe.
func (o *OIDC) person(claims map[string]any) (access.Principal, error) {
	nameClaim := o.nameClaim()
	name, _ := claims[nameClaim].(string)
	verified := claims[verifiedClaim]
	isMarkedUnverified := verified != nil && verified != true && verified != "true"
	party, _ := claims["azp"].(string)
	switch {
	case party != "" && !o.isClient(party):
		return access.Principal{}, refuse("the ID token was issued to another client than %s; run `waterwheel login`", o.ClientID)
	case !isUserName(name):
		return access.Principal{}, refuse("the claim %s of the ID token %s; an admin of the hub can choose another in access.oidc.nameClaim", nameClaim, userRemedy)
	case nameClaim == "email" && isMarkedUnverified:
		return access.Principal{}, refuse("the provider has not verified the address %s", name)
	}
	var groups []string
	switch value := claims[o.groupsClaim()].(type) {
	case string:
		groups = []string{value}
	case []any:
		for _, v := range value {
			if group, ok := v.(string); ok {
				groups = append(groups, group)
			}
		}
	}
	elsewhere, _ := claims["_claim_names"].(map[string]any) // Entra's way to say so; for some flows it has hasgroups

	return access.Principal{
		Name: access.UserName(name), Kind: access.ByLogin, Groups: groups, NameIsUnverified: nameClaim == "email" && verified == nil,
		GroupsAreOmitted: len(groups) == 0 && (elsewhere[o.groupsClaim()] != nil || claims["hasgroups"] != nil),
	}, nil
}

func isUserName(name string) bool {
	return name != "" && len(name) <= maxName && !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) })
}

// Login says where the command line signs people in; the issuer is empty if it cannot.
func (s *Service) Login() (issuer, clientID string, scopes []string) {
	if s.provider == nil {
		return "", "", nil
	}
	cfg := &s.provider.cfg

	return cfg.Issuer, cmp.Or(cfg.CommandLine.ClientID, cfg.ClientID), cfg.scopes()
}

// LoginOptions are the secret of the client that Login names, and whether the hub wants access tokens.
func (s *Service) LoginOptions() (clientSecret string, userInfo bool) {
	if s.provider == nil {
		return "", false
	}

	return s.provider.cfg.CommandLine.ClientSecret, s.provider.cfg.UserInfo
}

func (o *OIDC) scopes() []string {
	if len(o.Scopes) == 0 {
		return []string{"email", "profile", oidc.ScopeOfflineAccess}
	}

	return o.Scopes
}
