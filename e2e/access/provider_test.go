package access

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/oidc"
	"github.com/zitadel/oidc/v3/pkg/op"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/login"
)

// provider is ZITADEL's example server. Every user exists, and is in the group of its own name.
type provider struct {
	*storage.Storage
	t        *testing.T
	issuer   string
	down     atomic.Bool
	lifetime atomic.Int64 // of ID tokens
}

const password = "right"

type users struct{}

func (users) ExampleClientID() string                       { return "service" }
func (u users) GetUserByUsername(name string) *storage.User { return u.GetUserByID(name) }
func (users) GetUserByID(id string) *storage.User {
	return &storage.User{ID: id, Username: id, Password: password, Email: id + "@example.org", EmailVerified: true}
}

// publicClient adds the device code to the example's native client.
type publicClient struct {
	op.Client
	lifetime time.Duration
}

func (c publicClient) GrantTypes() []oidc.GrantType {
	return append(c.Client.GrantTypes(), oidc.GrantTypeDeviceCode)
}
func (c publicClient) IDTokenLifetime() time.Duration     { return c.lifetime }
func (publicClient) IDTokenUserinfoClaimsAssertion() bool { return true }

func (p *provider) GetClientByClientID(ctx context.Context, id string) (op.Client, error) {
	c, err := p.Storage.GetClientByClientID(ctx, id)

	return publicClient{c, time.Duration(p.lifetime.Load())}, err
}

func (p *provider) SetUserinfoFromRequest(ctx context.Context, info *oidc.UserInfo, r op.IDTokenRequest, scopes []string) error {
	info.AppendClaims("groups", []string{"everybody", r.GetSubject()})

	return p.Storage.SetUserinfoFromRequest(ctx, info, r, scopes)
}

func newProvider(t *testing.T) *provider {
	t.Helper()
	clients := map[string]*storage.Client{}
	for _, id := range []string{"waterwheel", "other"} {
		clients[id] = storage.NativeClient(id, "http://127.0.0.1/callback")
	}
	server := httptest.NewUnstartedServer(nil)
	p := &provider{Storage: storage.NewStorageWithClients(users{}, clients), t: t, issuer: "http://" + server.Listener.Addr().String()}
	p.lifetime.Store(int64(time.Hour))
	router := exampleop.SetupServer(p.issuer, p, slog.New(slog.DiscardHandler), false)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.down.Load() {
			http.Error(w, "down", http.StatusServiceUnavailable)

			return
		}
		router.ServeHTTP(w, r)
	})
	server.Start()
	t.Cleanup(server.Close)

	return p
}

// trusted has a hub trust the provider. The groups are named like acme-viewer and hub-admin.
func (p *provider) trusted(c *hub.Config) {
	c.Access.OIDC = &auth.OIDC{Issuer: p.issuer, ClientID: "waterwheel"}
	for _, role := range roles {
		c.Access.OIDC.Roles = append(c.Access.OIDC.Roles,
			auth.Binding{Group: "acme-" + role, Role: access.Role(role), Tenant: "acme"},
			auth.Binding{Group: "hub-" + role, Role: access.Role(role), Hub: true})
	}
}

// browser keeps cookies and follows redirects.
type browser struct {
	t      testing.TB
	client *http.Client
}

func newBrowser(t testing.TB) browser {
	t.Helper()
	jar, err := cookiejar.New(nil)
	check(t, err)

	return browser{t, &http.Client{Jar: jar}}
}

// open gets a page, or posts a form, and returns where it ends up.
func (b browser) open(address string, form url.Values) (*url.URL, string) {
	b.t.Helper()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(b.t.Context(), method, address, strings.NewReader(form.Encode()))
	check(b.t, err)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := b.client.Do(req)
	check(b.t, err)
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	check(b.t, err)

	return resp.Request.URL, string(page)
}

// signIn fills in the login page at an address.
func (p *provider) signIn(address, user string) {
	p.t.Helper()
	b := newBrowser(p.t)
	form, _ := b.open(address, nil)
	_, page := b.open(p.issuer+"/login/username", url.Values{"id": {form.Query().Get("authRequestID")}, "username": {user}, "password": {password}})
	if !strings.Contains(page, "You can close this page") {
		p.t.Fatalf("the browser shows %q", page)
	}
}

// interact runs a command, and has a person act on the first match of a pattern in its output.
func (v *vendor) interact(config, line, pattern string, act func(match string)) (string, error) {
	v.t.Helper()
	var out lockedBuffer
	run, ended := v.command(config, line, &out), make(chan error, 1)
	go func() { ended <- run() }()
	var match []string
	eventually(v.t, "the prompt of "+line, func() bool {
		over := len(ended) > 0
		match = regexp.MustCompile(pattern).FindStringSubmatch(out.String())

		return over || match != nil
	})
	if match != nil {
		act(match[1])
	}
	err := <-ended

	return out.String(), err
}

const loginPage = `\n  (http\S+)\n`

// login signs a user in by browser, and returns the new file of contexts.
func (p *provider) login(v *vendor, user string) string {
	p.t.Helper()
	config := filepath.Join(p.t.TempDir(), "config.yaml")
	said, err := v.interact(config, fmt.Sprintf("login %s --ca %s --no-browser", v.addr, v.caFile()), loginPage, func(address string) { p.signIn(address, user) })
	if err != nil {
		p.t.Fatalf("login: %v\n%s", err, said)
	}

	return config
}

func sessionFile(t *testing.T, config string) login.File {
	t.Helper()
	cfg, err := cli.LoadConfig(config)
	check(t, err)

	return login.File(filepath.Join(filepath.Dir(config), cfg.Contexts[0].SessionFile))
}

func sessionOf(t *testing.T, config string) login.Session {
	t.Helper()
	s, err := sessionFile(t, config).Load()
	check(t, err)

	return s
}

func (p *provider) idToken(v *vendor, user string) string {
	p.t.Helper()

	return sessionOf(p.t, p.login(v, user)).IDToken
}

// idTokenFor signs in without a hub.
func (p *provider) idTokenFor(client, user string) string {
	p.t.Helper()
	s, err := login.Provider{Issuer: p.issuer, ClientID: client, Scopes: []string{"email"}}.ByBrowser(p.t.Context(), 0, func(address string) { p.signIn(address, user) })
	check(p.t, err)

	return s.IDToken
}
