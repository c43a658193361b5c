package access

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// tab does what the console's script does.
type tab struct {
	browser
	origin, key string
}

// console runs `waterwheel console` until the test ends, and returns a tab at its address, and the link's secret.
func (v *vendor) console(config string) (*tab, string) {
	v.t.Helper()
	v.t.Setenv("WATERWHEEL_CONFIG", config)
	var out lockedBuffer
	var running sync.WaitGroup
	root := cli.New("test")
	root.SetArgs([]string{"console", "--no-browser"})
	root.SetOut(&out)
	ctx, stop := context.WithCancel(v.t.Context())
	running.Go(func() {
		if err := root.ExecuteContext(ctx); err != nil {
			v.t.Error(err)
		}
	})
	v.t.Cleanup(func() {
		stop()
		running.Wait()
	})
	var match []string
	eventually(v.t, "the link", func() bool {
		match = regexp.MustCompile(`(http\S+)/#link=(\w+)\n`).FindStringSubmatch(out.String())

		return match != nil || v.t.Failed()
	})
	if match == nil {
		v.t.FailNow()
	}

	return &tab{browser: newBrowser(v.t), origin: match[1]}, match[2]
}

func (b *tab) send(method, path, body string) (http.Header, string) {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.origin+path, strings.NewReader(body))
	check(b.t, err)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Waterwheel-Key", b.key)
	resp, err := b.client.Do(req)
	check(b.t, err)
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	check(b.t, err)

	return resp.Header, string(answer)
}

// use signs in with a link, and returns the cookie.
func (b *tab) use(link string) string {
	b.t.Helper()
	header, answer := b.send(http.MethodPost, "/console/session", `{"link": "`+link+`"}`)
	var got struct{ Key string }
	if err := json.Unmarshal([]byte(answer), &got); err != nil {
		b.t.Fatalf("signing in: %s", answer)
	}
	b.key = got.Key

	return header.Get("Set-Cookie")
}

// expect calls the API. A hub that has just restarted may be unavailable at first.
func (b *tab) expect(method, request, want string) {
	b.t.Helper()
	var answer string
	eventually(b.t, "an answer", func() bool {
		_, answer = b.send(http.MethodPost, "/waterwheel.admin.v1."+method, request)

		return !strings.Contains(answer, "does not answer")
	})
	if !strings.Contains(answer, want) {
		b.t.Errorf("%s: no %q in %s", method, want, answer)
	}
}

func TestALinkGivesOneSessionWithTheRightsOfItsCaller(t *testing.T) {
	v := newVendor(t)
	v.customer("acme")
	b, link := v.console(v.token(v.root, "look", "--role viewer --tenant acme"))
	b.expect(whoAmI, "{}", "unauthenticated")
	if cookie := b.use(link); !strings.Contains(cookie, "HttpOnly") || !strings.Contains(cookie, "SameSite=Strict") {
		t.Errorf("the cookie: %s", cookie)
	}
	b.expect(whoAmI, "{}", "token/acme/look")
	b.expect("JobService/DeleteJob", `{"tenant": "acme", "name": "clicks"}`, "needs the role operator")
	b.expect("JobService/ListJobs", `{"tenant": "default"}`, "permission_denied")
	if _, answer := b.send(http.MethodPost, "/console/session", `{"link": "`+link+`"}`); !strings.Contains(answer, "used already") {
		t.Errorf("the link again: %s", answer)
	}
	if _, answer := b.send(http.MethodPost, "/console/link", ""); !strings.Contains(answer, "cannot create a link") {
		t.Errorf("a link from a session: %s", answer)
	}
	(&tab{b.browser, b.origin, "none"}).expect(whoAmI, "{}", "unauthenticated")
	(&tab{newBrowser(t), b.origin, b.key}).expect(whoAmI, "{}", "unauthenticated")

	v.stop()
	v.start()
	b.expect(whoAmI, "{}", "token/acme/look")
	v.says(v.root, "audit --all-tenants", "console.signin")
	v.must(v.root, "token revoke look --tenant acme")
	b.expect(whoAmI, "{}", "the token was revoked")
}

func TestTheForwardedPortLendsNoCertificateAndSigningOutEndsASession(t *testing.T) {
	v := newVendor(t)
	b, link := v.console(v.root)
	b.expect(whoAmI, "{}", "unauthenticated")
	b.use(link)
	b.expect(whoAmI, "{}", "admin/root")
	origin, err := url.Parse(b.origin)
	check(t, err)
	kept := b.client.Jar.Cookies(origin)
	b.send(http.MethodDelete, "/console/session", "")
	b.client.Jar.SetCookies(origin, kept)
	b.expect(whoAmI, "{}", "the session has ended")
}

func TestASessionCountsBeforeTheCertificateOfItsBrowser(t *testing.T) {
	v := newVendor(t, func(c *hub.Config) { c.Access.PublicAddress = "api.example.org:443" })
	said := v.says(v.root, "console --no-browser", "https://api.example.org/#link=")
	_, link, _ := strings.Cut(strings.TrimSpace(said), "#link=")
	b := &tab{newBrowser(t), "https://" + v.addr, "none"}
	b.client.Transport = v.caller("", filepath.Dir(v.caFile())).client.Transport
	b.expect(whoAmI, "{}", "unauthenticated")
	if cookie := b.use(link); !strings.HasPrefix(cookie, "__Host-") || !strings.Contains(cookie, "Secure") {
		t.Errorf("the cookie: %s", cookie)
	}
	b.expect(whoAmI, "{}", "admin/root")
}

// atProvider signs in, and returns the fragment with which the browser comes back.
func (b *tab) atProvider(p *provider, user string) url.Values {
	b.t.Helper()
	form, _ := b.open(b.origin+"/console/login", nil)
	back, _ := b.open(p.issuer+"/login/username", url.Values{"id": {form.Query().Get("authRequestID")}, "username": {user}, "password": {password}})
	fragment, err := url.ParseQuery(back.EscapedFragment())
	check(b.t, err)

	return fragment
}

func TestAPersonSignsInToTheConsoleAtTheProvider(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	b, _ := v.console(v.root)
	if why := b.atProvider(p, "stranger").Get("error"); !strings.Contains(why, "has no role") {
		t.Errorf("a person without a role: %q", why)
	}
	if back, _ := b.open(b.origin+"/callback?code=1&state=2", nil); !strings.Contains(back.Fragment, "did+not+begin") {
		t.Errorf("the answer to another login: %s", back)
	}
	b.use(b.atProvider(p, "hub-viewer").Get("link"))
	b.expect(whoAmI, "{}", "user/hub-viewer@example.org")
	b.expect("TenantService/ListTenants", "{}", "default")

	v.stop()
	v.cfg.Access.OIDC.Roles = nil
	v.start()
	b.expect("TenantService/ListTenants", "{}", "permission_denied")
	v.must(v.root, "logout --user hub-viewer@example.org")
	b.expect(whoAmI, "{}", "unauthenticated")
}

func TestASessionRenewsItsIDToken(t *testing.T) {
	p := newProvider(t)
	p.lifetime.Store(int64(30 * time.Second))
	v := newVendor(t, p.trusted)
	b, _ := v.console(v.root)
	b.use(b.atProvider(p, "hub-viewer").Get("link"))
	p.lifetime.Store(int64(time.Hour))
	eventually(t, "the renewal", func() bool {
		b.expect(whoAmI, "{}", "user/hub-viewer@example.org")

		return t.Failed() || strings.Contains(v.must(v.root, "audit --all-tenants"), "console.renew")
	})
}
