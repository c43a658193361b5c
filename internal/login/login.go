package login

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

const callTimeout = 10 * time.Second // of one call to the provider

// Provider is where people sign in.
type Provider struct {
	Issuer   string   `json:"issuer"`
	ClientID string   `json:"clientId"`
	Scopes   []string `json:"scopes,omitempty"` // beside openid
	CAFile   string   `json:"caFile,omitempty"` // roots for the provider; empty: the system's

	ClientSecret string `json:"clientSecret,omitempty"` // that the hub tells anybody
	UserInfo     bool   `json:"userInfo,omitempty"`     // the hub wants the access token too
}

// client is a Provider whose endpoints are known.
type client struct {
	Provider
	http  *http.Client
	found *oidc.Provider
	oauth Client
}

// discover returns the client, and the context that its calls need.
func (p Provider) discover(ctx context.Context) (context.Context, *client, error) {
	transport, err := access.ProviderTransport(p.CAFile)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the provider's root certificates: %w", err)
	}
	c := &client{Provider: p, http: &http.Client{Transport: transport, Timeout: callTimeout}}
	ctx = oidc.ClientContext(ctx, c.http)
	if c.found, err = oidc.NewProvider(ctx, p.Issuer); err != nil {
		return nil, nil, fmt.Errorf("cannot use the provider at %s: %w", p.Issuer, err)
	}
	c.oauth = NewClient(c.found, p.ClientID, p.ClientSecret, p.Scopes)

	return ctx, c, nil
}

// session verifies the ID token of an answer. nonce is what it must carry; empty: anything.
func (c *client) session(ctx context.Context, token *oauth2.Token, nonce string) (Session, error) {
	raw, _ := token.Extra("id_token").(string)
	if raw == "" {
		return Session{}, errNoIDToken
	}
	id, err := c.found.Verifier(&oidc.Config{ClientID: c.ClientID}).Verify(ctx, raw)
	if err != nil {
		return Session{}, fmt.Errorf("the provider's ID token is not valid: %w", err)
	}
	if nonce != "" && id.Nonce != nonce {
		return Session{}, errors.New("the provider's ID token belongs to another login")
	}
	s := Session{Provider: c.Provider, IDToken: raw, ExpiresAt: id.Expiry, RefreshToken: token.RefreshToken}
	if c.UserInfo {
		s.AccessToken = token.AccessToken
		if !token.Expiry.IsZero() && token.Expiry.Before(s.ExpiresAt) {
			s.ExpiresAt = token.Expiry
		}
	}

	return s, nil
}

var errNoIDToken = errors.New("the provider sent no ID token")

// ByBrowser waits on a port of loopback, 0 for any, until the person has signed in at the address that open gets.
func (p Provider) ByBrowser(ctx context.Context, port uint16, open func(address string)) (Session, error) {
	ctx, c, err := p.discover(ctx)
	if err != nil {
		return Session{}, err
	}
	if u, err := url.Parse(c.oauth.Endpoint.AuthURL); err != nil || !access.SafeURL(u) {
		return Session{}, fmt.Errorf("the provider's login page %q does not use https", c.oauth.Endpoint.AuthURL)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(int(port))))
	if err != nil {
		return Session{}, fmt.Errorf("cannot wait for the browser: %w", err)
	}
	c.oauth.RedirectURL = "http://" + listener.Addr().String() + "/callback"
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	answers := make(chan url.Values, 1)
	server := &http.Server{Handler: callback(state, answers), ReadHeaderTimeout: callTimeout}
	go server.Serve(listener) //nolint:errcheck // it ends with Close
	defer server.Close()
	open(c.oauth.LoginPage(state, verifier, nonce))
	select {
	case <-ctx.Done():
		return Session{}, ctx.Err()
	case answer := <-answers:
		if code := answer.Get("error"); code != "" {
			return Session{}, fmt.Errorf("the provider refused the login: %s %s", code, answer.Get("error_description"))
		}
		token, err := c.oauth.Exchange(ctx, answer.Get("code"), oauth2.VerifierOption(verifier))
		if err != nil {
			return Session{}, fmt.Errorf("the provider refused the login: %w", err)
		}

		return c.session(ctx, token, nonce)
	}
}

// callback passes on the first answer of the provider that belongs to this login.
func callback(state string, answers chan<- url.Values) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/callback" || r.URL.Query().Get("state") != state {
			http.Error(w, "This address belongs to another login. Use the one that waterwheel printed last.", http.StatusBadRequest)

			return
		}
		const page = "You can close this page. The result is in your terminal.\n"
		w.Header().Set("Content-Length", strconv.Itoa(len(page))) // the page is complete before the server closes
		fmt.Fprint(w, page)
		_ = http.NewResponseController(w).Flush() // the login does not depend on the page
		select {
		case answers <- r.URL.Query():
		default:
		}
	}
}

// ByDevice waits until the person has entered a code at an address, on any machine. show gets both.
func (p Provider) ByDevice(ctx context.Context, show func(address, code string)) (Session, error) {
	ctx, c, err := p.discover(ctx)
	if err != nil {
		return Session{}, err
	}
	if c.oauth.Endpoint.DeviceAuthURL == "" {
		return Session{}, fmt.Errorf("the provider at %s offers no device code: sign in with a browser", p.Issuer)
	}
	verifier := oauth2.GenerateVerifier()
	device, err := c.oauth.DeviceAuth(ctx, oauth2.S256ChallengeOption(verifier))
	if err != nil {
		return Session{}, fmt.Errorf("the provider gave no device code: %w", err)
	}
	show(device.VerificationURI, device.UserCode)
	token, err := c.oauth.DeviceAccessToken(ctx, device, oauth2.VerifierOption(verifier))
	if err != nil {
		return Session{}, fmt.Errorf("the provider refused the login: %w", err)
	}

	return c.session(ctx, token, "")
}
