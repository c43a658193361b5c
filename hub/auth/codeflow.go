package auth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/login"
)

var errNoProvider = refuse("the hub has no OpenID Connect provider; `waterwheel console` gives a link")

// LoginPage is the address at which a browser signs in. proof is a random text that only this browser keeps: the state, the nonce
// and the PKCE challenge follow from it.
func (s *Service) LoginPage(ctx context.Context, redirect, proof string) (string, error) {
	if s.provider == nil {
		return "", errNoProvider
	}
	_, client, err := s.provider.oauth(ctx)
	if err != nil {
		return "", err
	}
	if u, err := url.Parse(client.Endpoint.AuthURL); err != nil || !access.SafeURL(u) {
		return "", s.provider.down(fmt.Errorf("its login page %q does not use https", client.Endpoint.AuthURL))
	}
	client.RedirectURL = redirect

	return client.LoginPage(hashOf("state"+proof), hashOf("verifier"+proof), hashOf("nonce"+proof)), nil
}

// FinishLogin takes the provider's answer to a LoginPage, and returns the secret of a link for the person.
func (s *Service) FinishLogin(ctx context.Context, redirect, proof string, answer url.Values) (link string, err error) {
	switch {
	case s.provider == nil:
		return "", errNoProvider
	case proof == "" || answer.Get("state") != hashOf("state"+proof):
		return "", refuse("this browser did not begin the login, or it took more than 10 minutes; sign in again")
	case answer.Has("error"):
		return "", refuse("the provider refused the login: %.100s %.200s", answer.Get("error"), answer.Get("error_description"))
	}
	ctx, client, err := s.provider.oauth(ctx)
	if err != nil {
		return "", err
	}
	client.RedirectURL = redirect
	token, err := client.Exchange(ctx, answer.Get("code"), oauth2.VerifierOption(hashOf("verifier"+proof)))
	if err != nil {
		return "", s.provider.refused(err)
	}
	person, err := s.provider.verify(ctx, idToken(token), token.AccessToken, hashOf("nonce"+proof))
	if err == nil {
		person.Grants = s.grantsOf(person)
		err = s.Check(person)
	}
	if err != nil {
		return "", err
	}

	return s.newLink(ctx, person, token.RefreshToken)
}

// refresh returns the person of a new ID token, and the refresh token for the next time.
func (p *provider) refresh(ctx context.Context, refreshToken string) (access.Principal, string, error) {
	ctx, client, err := p.oauth(ctx)
	if err != nil {
		return access.Principal{}, "", err
	}
	token, err := client.TokenSource(ctx, &oauth2.Token{RefreshToken: refreshToken}).Token()
	if err != nil {
		return access.Principal{}, "", p.refused(err)
	}
	person, err := p.verify(ctx, idToken(token), token.AccessToken, "")

	return person, token.RefreshToken, err
}

// oauth returns the hub as a client of the provider, and the context that its calls need.
func (p *provider) oauth(ctx context.Context) (context.Context, login.Client, error) {
	found, err := oidc.NewProvider(oidc.ClientContext(ctx, p.client), p.cfg.Issuer)
	if err != nil {
		return ctx, login.Client{}, p.down(err)
	}
	secret, err := p.cfg.clientSecret()
	if err != nil {
		return ctx, login.Client{}, p.down(err)
	}

	return oidc.ClientContext(ctx, p.direct), login.NewClient(found, p.cfg.ClientID, secret, p.cfg.scopes()), nil
}

// refused tells the provider's no from its failure.
func (p *provider) refused(err error) error {
	if no, ok := errors.AsType[*oauth2.RetrieveError](err); ok && no.ErrorCode != "" && no.Response.StatusCode < http.StatusInternalServerError {
		return refuse("the provider refused the login (%.100s); sign in again", no.ErrorCode)
	}

	return p.down(err)
}

func idToken(t *oauth2.Token) string {
	raw, _ := t.Extra("id_token").(string)

	return raw
}
