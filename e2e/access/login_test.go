package access

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/auth"
)

func TestAPersonSignsInByBrowserAndOut(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	v.customer("acme")
	config := p.login(v, "acme-operator")
	v.says(config, "whoami", "operator of tenant acme")
	v.must(config, "apply -f "+v.manifest("clicks", "cluster: acme-1")) // the context has the person's tenant
	v.says(config, "history clicks", "user/acme-operator@example.org")
	v.says(v.root, "audit clicks --tenant acme", "user/acme-operator@example.org")

	file, copied := sessionFile(t, config), sessionOf(t, config)
	if info, err := os.Stat(string(file)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the login's file: %v, %v", info, err)
	}
	v.must(config, "logout")
	v.refused(config, "get jobs", "run `waterwheel login`")
	v.refused(config, "wait job/clicks --for condition=Ready", "run `waterwheel login`")
	copied.ExpiresAt = time.Now()
	check(t, file.Save(copied))
	v.refused(config, "get jobs", "the provider has ended the login")

	_, err := v.interact(config, "login --no-browser", loginPage, func(address string) { p.signIn(address, "acme-viewer") })
	check(t, err)
	v.refused(config, "delete job clicks", "needs the role operator")
	v.must(config, "config delete-context 127.0.0.1")
	if _, err := os.Stat(string(file)); err == nil {
		t.Error("the login outlasts its context")
	}
}

func TestAPersonSignsInByDeviceCode(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	for action, want := range map[string]string{"allowed": "viewer of the hub", "denied": "access_denied"} {
		said, err := v.interact(v.root, "login --device --name "+action+" --context hub", `enter the code (\S+)\n`, func(code string) {
			b := newBrowser(t)
			b.open(p.issuer+"/device/login", url.Values{"user_code": {code}, "username": {"hub-viewer"}, "password": {password}})
			b.open(p.issuer+"/device/confirm?action="+action, nil)
		})
		if !strings.Contains(fmt.Sprint(said, err), want) || (err == nil) != (action == "allowed") {
			t.Errorf("%s: %v\n%s", action, err, said)
		}
	}
	v.says(v.root, "whoami", "user/hub-viewer@example.org")
	v.says(v.root, "whoami --context hub", "admin/root")
	v.refused(v.root, "whoami --context denied", "no context")
	v.refused(v.root, "login --name hub", "choose a name with --name")
}

func TestALoginTakesOnlyTheAnswerToItsOwnRequest(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	_, err := v.interact(v.root, "login --no-browser", loginPage, func(address string) {
		u, err := url.Parse(address)
		check(t, err)
		if u.Query().Get("code_challenge_method") != "S256" {
			t.Errorf("no PKCE in %s", address)
		}
		if _, page := newBrowser(t).open(u.Query().Get("redirect_uri")+"?code=x&state=other", nil); !strings.Contains(page, "another login") {
			t.Errorf("the browser shows %q", page)
		}
		p.signIn(address, "hub-viewer")
	})
	check(t, err)
}

func TestALoginIsRenewedOnceForManyCommands(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	config := p.login(v, "hub-viewer")
	old := sessionOf(t, config)
	old.ExpiresAt, old.IDToken = time.Now(), "expired"
	check(t, sessionFile(t, config).Save(old))
	var all sync.WaitGroup
	var commands []func() error
	for range 5 {
		commands = append(commands, v.command(config, "whoami", new(strings.Builder)))
	}
	for _, run := range commands {
		all.Go(func() {
			if err := run(); err != nil { // the provider accepts a refresh token once
				t.Error(err)
			}
		})
	}
	all.Wait()
	if sessionOf(t, config).RefreshToken == old.RefreshToken {
		t.Error("the new refresh token was not saved")
	}
}

func TestOnlyIDTokensOfTheIssuerForTheClientCount(t *testing.T) {
	p, stranger := newProvider(t), newProvider(t)
	v := newVendor(t, p.trusted)
	good := p.idTokenFor("waterwheel", "hub-admin")
	parts, viewer := strings.Split(good, "."), strings.Split(p.idTokenFor("waterwheel", "acme-viewer"), ".")
	encode := base64.RawURLEncoding.EncodeToString
	bad := map[string]string{
		"another client":    p.idTokenFor("other", "hub-admin"),
		"another issuer":    stranger.idTokenFor("waterwheel", "hub-admin"),
		"another signature": parts[0] + "." + parts[1] + "." + viewer[2],
		"no signature":      encode([]byte(`{"alg":"none"}`)) + "." + parts[1] + ".",
		"no token":          "..",
	}
	if got := v.caller(good, "").call(whoAmI, "{}"); codeOf(t, got) != "ok" {
		t.Fatal(got)
	}
	for what, token := range bad {
		if got := v.caller(token, "").call(whoAmI, "{}"); codeOf(t, got) != "unauthenticated" {
			t.Errorf("%s: %s", what, got)
		}
	}
	p.lifetime.Store(int64(10 * time.Second))
	short := v.caller(p.idTokenFor("waterwheel", "hub-admin"), "")
	eventually(t, "the ID token to expire", func() bool { return strings.Contains(short.call(whoAmI, "{}"), "expired") })
}

func TestAnAdminSignsAPersonOut(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted)
	config := p.login(v, "hub-admin")
	v.token(config, "left", "--role viewer")
	v.says(v.root, "logout --user hub-admin@example.org", "token revoke token/default/left")
	v.refused(config, "whoami", "signed user/hub-admin@example.org out")
	eventually(t, "a later login to work", func() bool {
		return codeOf(t, v.caller(p.idTokenFor("waterwheel", "hub-admin"), "").call(whoAmI, "{}")) == "ok"
	})
}

func TestTheHubStartsAndServesWhileTheProviderIsDown(t *testing.T) {
	p := newProvider(t)
	token := p.idTokenFor("waterwheel", "hub-viewer")
	p.down.Store(true)
	v := newVendor(t, p.trusted)
	v.says(v.token(v.root, "ci", "--role viewer"), "whoami", "token/default/ci")
	v.refused(v.root, "login --no-browser", "cannot use the provider")
	person := v.caller(token, "")
	if got := person.call(whoAmI, "{}"); codeOf(t, got) != "unavailable" || !strings.Contains(v.log.String(), "503") {
		t.Errorf("%s\n%s", got, v.log.String())
	}
	p.down.Store(false)
	eventually(t, "the hub to find the provider", func() bool { return codeOf(t, person.call(whoAmI, "{}")) == "ok" })
	p.down.Store(true)
	if got := person.call(whoAmI, "{}"); codeOf(t, got) != "ok" {
		t.Errorf("with the keys that it has read: %s", got)
	}
}

func TestARoleInAMissingTenantNamesNoOtherTenant(t *testing.T) {
	p := newProvider(t)
	v := newVendor(t, p.trusted, func(c *hub.Config) {
		c.Access.OIDC.Roles = []auth.Binding{{User: "ann@example.org", Role: "admin", Tenant: "globey"}}
	})
	v.customer("globex")
	if said := v.refused(p.login(v, "ann"), "get jobs", `no tenant "globey"`); strings.Contains(said, "globex") {
		t.Error(said)
	}
}

func TestAHubWithoutAProviderSaysSo(t *testing.T) {
	v := newVendor(t)
	v.refused(v.root, "login", "has no OpenID Connect provider")
}
