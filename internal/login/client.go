package login

import (
	"slices"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Client is the command line or the console as a client of a provider, by what that says of itself.
type Client struct {
	oauth2.Config
	// refreshByAccessType: the provider refuses the scope offline_access, and has access_type=offline in its place.
	refreshByAccessType bool
}

// NewClient takes an empty secret for a client that has none.
func NewClient(found *oidc.Provider, id, secret string, scopes []string) Client {
	var supports struct {
		Scopes  []string `json:"scopes_supported"`
		Methods []string `json:"token_endpoint_auth_methods_supported"`
	}
	_ = found.Claims(&supports) // both lists are optional
	c := Client{ClientID: id, ClientSecret: secret, Endpoint: found.Endpoint(), Scopes: slices.Clone(scopes)}
	c.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	if secret != "" && !slices.Contains(supports.Methods, "client_secret_post") {
		c.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
	}
	if !slices.Contains(scopes, oidc.ScopeOpenID) {
		c.Scopes = slices.Insert(c.Scopes, 0, oidc.ScopeOpenID)
	}
	lacksOfflineAccess := len(supports.Scopes) > 0 && !slices.Contains(supports.Scopes, oidc.ScopeOfflineAccess)
	if i := slices.Index(c.Scopes, oidc.ScopeOfflineAccess); i >= 0 && lacksOfflineAccess {
		c.Scopes, c.refreshByAccessType = slices.Delete(c.Scopes, i, i+1), true
	}

	return c
}

// LoginPage is the address at which a browser signs in, with PKCE.
func (c Client) LoginPage(state, verifier, nonce string) string {
	options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(verifier), oidc.Nonce(nonce)}
	if c.refreshByAccessType {
		options = append(options, oauth2.AccessTypeOffline)
	}

	return c.AuthCodeURL(state, options...)
}
