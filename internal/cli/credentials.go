package cli

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/login"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// Variables that change the chosen context. With a hub and a token, no file of contexts is needed.
const (
	hubVariable       = "WATERWHEEL_HUB"
	caVariable        = "WATERWHEEL_CA_FILE"
	tenantVariable    = "WATERWHEEL_TENANT"
	tokenVariable     = "WATERWHEEL_TOKEN"
	tokenFileVariable = "WATERWHEEL_TOKEN_FILE"
)

// chosen is the context of a name, or the current one, with what the environment changes of it.
func (c *Config) chosen(name string) (Context, error) {
	set := Context{Token: os.Getenv(tokenVariable), TokenFile: os.Getenv(tokenFileVariable), CAFile: os.Getenv(caVariable), Tenant: os.Getenv(tenantVariable)}
	chosen, err := c.Find(name)
	if address := os.Getenv(hubVariable); address != "" && name == "" {
		if !set.hasBearer() {
			return Context{}, usagef("%s is set without a token: set %s or %s", hubVariable, tokenVariable, tokenFileVariable)
		}
		chosen, err = Context{Name: hubVariable, Hub: address}, nil
	}
	if err != nil {
		return Context{}, err
	}
	return chosen, chosen.change(set)
}

func (c Context) hasBearer() bool { return c.Token != "" || c.TokenFile != "" || c.SessionFile != "" }

// dropCredentials leaves a context that says which hub to call, but not as whom.
func (c *Context) dropCredentials() {
	*c = Context{Name: c.Name, Hub: c.Hub, Tenant: c.Tenant, CAFile: c.CAFile, CAData: c.CAData}
}

// credentials are how one context proves who it is, and checks the hub.
type credentials struct {
	tls    *tls.Config
	bearer func(context.Context) (string, error) // nil: none is sent
}

var protocols = []string{"h2", "http/1.1"}

// svidProtocols also ask for the hub's own certificate.
var svidProtocols = []string{"h2", "http/1.1", access.ExpectsSVID}

func (c Context) credentials(cfg *Config, now time.Time) (credentials, error) {
	if !c.hasBearer() {
		return c.certificate(cfg, now)
	}
	config, err := c.serverCheck(cfg)
	if err != nil {
		return credentials{}, err
	}
	if c.Token == "" && c.TokenFile == "" {
		return credentials{config, func(ctx context.Context) (string, error) { return c.idToken(ctx, cfg) }}, nil
	}
	text, err := cfg.text(c.TokenFile, c.Token)
	if err != nil {
		return credentials{}, fmt.Errorf("context %q: reading the token: %w", c.Name, err)
	}
	token := strings.TrimSpace(string(manifest.Unmarked(text)))
	if _, err := access.ParseToken(token); err != nil {
		return credentials{}, usagef("context %q: %v", c.Name, err)
	}
	return credentials{config, func(context.Context) (string, error) { return token, nil }}, nil
}

func (c Context) idToken(ctx context.Context, cfg *Config) (string, error) {
	token, err := login.File(cfg.file(c.SessionFile)).Bearer(ctx)
	switch {
	case errors.Is(err, login.ErrSignedOut):
		return "", exitf(ExitError, "context %q is %v: run `waterwheel login`", c.Name, err)
	case err != nil:
		return "", exitf(ExitUnreachable, "context %q: %v", c.Name, err)
	}
	return token, nil
}

func (c Context) certificate(cfg *Config, now time.Time) (credentials, error) {
	source, err := c.source(cfg)
	if err != nil {
		return credentials{}, err
	}
	leaf := source.Certificate().Leaf
	me, err := identity.IDOf(leaf)
	if err != nil {
		return credentials{}, fmt.Errorf("context %q: %w", c.Name, err)
	}
	if now.After(leaf.NotAfter) {
		return credentials{}, exitf(ExitError, "the certificate of context %q expired %s: get a new one from the hub's operator (waterwheel admin create NAME)",
			c.Name, leaf.NotAfter.Format(time.RFC3339))
	}
	return credentials{tls: identity.ClientTLS(identity.Client{Source: source, TrustDomain: me.TrustDomain(), NextProtos: svidProtocols})}, nil
}

// serverCheck is TLS without a client certificate. With the hub's root, the server must have the hub's identity. With other
// roots, or the system's, it must have the host's name.
func (c Context) serverCheck(cfg *Config) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: protocols}
	if c.CAFile == "" && c.CAData == "" {
		return config, nil
	}
	text, err := cfg.text(c.CAFile, c.CAData)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the hub's roots: %w", c.Name, err)
	}
	roots, err := identity.DecodeCertificates(text)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the hub's roots: %w", c.Name, err)
	}
	config.RootCAs = identity.Pool(roots...)
	for _, root := range roots {
		if len(root.URIs) == 1 && root.URIs[0].Scheme == "spiffe" {
			source := identity.NewStaticSource(nil, config.RootCAs)
			return identity.ClientTLS(identity.Client{Source: source, TrustDomain: root.URIs[0].Host, NextProtos: svidProtocols}), nil
		}
	}
	return config, nil
}

// withBearer adds a token to the requests for one host, so that no redirect takes it elsewhere.
type withBearer struct {
	next   http.RoundTripper
	host   string
	bearer func(context.Context) (string, error)
}

// RoundTrip implements http.RoundTripper.
func (b withBearer) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.bearer == nil || r.URL.Scheme != "https" || r.URL.Host != b.host {
		return b.next.RoundTrip(r)
	}
	token, err := b.bearer(r.Context())
	if err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+token)
	return b.next.RoundTrip(r)
}

// absolute is a path that works from any directory; an empty one stays empty.
func absolute(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	return filepath.Abs(path)
}

// signedOut reports whether a call failed because its login has ended.
func signedOut(err error) bool {
	e, ok := errors.AsType[*exitError](err)
	return ok && e.code != ExitUnreachable
}
