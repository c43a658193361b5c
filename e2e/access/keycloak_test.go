//go:build keycloak

package access

import (
	"context"
	"fmt"
	"html"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

const keycloakVersion = "26.0.7"

// realm is set up as the manual says. Only UserInfo has the groups, and tokens are renewed at each command.
const realm = `{"realm": "acme", "enabled": true, "accessTokenLifespan": 25, "groups": [{"name": "developers"}],
"users": [{"username": "ann", "enabled": true, "email": "ann@acme.example", "emailVerified": true, "firstName": "A", "lastName": "B",
  "groups": ["developers"], "realmRoles": ["offline_access"], "credentials": [{"type": "password", "value": "right"}]}],
"clients": [
  {"clientId": "console", "secret": "only-the-hub-knows", "redirectUris": ["*"], "protocolMappers": [%[1]s],
    "attributes": {"pkce.code.challenge.method": "S256"}},
  {"clientId": "cli", "publicClient": true, "redirectUris": ["http://127.0.0.1/callback"], "protocolMappers": [%[1]s],
    "attributes": {"pkce.code.challenge.method": "S256", "oauth2.device.authorization.grant.enabled": "true"}}]}`

const groupsMapper = `{"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
  "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "false", "userinfo.token.claim": "true"}}`

func run(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}

	return nil
}

// startKeycloak returns the issuer.
func startKeycloak(t *testing.T) string {
	t.Helper()
	cache, err := filecache.Dir("keycloak")
	check(t, err)
	downloads, home := filepath.Join(cache, keycloakVersion), t.TempDir()
	_, err = filecache.Fill(t.Context(), downloads, func(ctx context.Context, to string) error {
		return run(ctx, "mvn", "-q", "-B", "dependency:copy", "-Dartifact=org.keycloak:keycloak-quarkus-dist:"+keycloakVersion+":tar.gz", "-DoutputDirectory="+to)
	})
	check(t, err)
	check(t, run(t.Context(), "tar", "-xzf", filepath.Join(downloads, "keycloak-quarkus-dist-"+keycloakVersion+".tar.gz"), "-C", home, "--strip-components=1"))
	check(t, os.MkdirAll(filepath.Join(home, "data", "import"), 0o700))
	check(t, os.WriteFile(filepath.Join(home, "data", "import", "acme-realm.json"), fmt.Appendf(nil, realm, groupsMapper), 0o600))
	free, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(t, err)
	_, port, _ := net.SplitHostPort(free.Addr().String())
	check(t, free.Close())

	var log lockedBuffer
	server := exec.CommandContext(t.Context(), filepath.Join(home, "bin", "kc.sh"), "start-dev", "--import-realm", "--http-host=127.0.0.1", "--http-port="+port)
	server.Env, server.Stdout, server.Stderr = append(os.Environ(), "JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1"), &log, &log
	server.WaitDelay = 10 * time.Second
	check(t, server.Start())
	ended := make(chan error, 1)
	go func() { ended <- server.Wait() }()
	t.Cleanup(func() { <-ended })
	for !strings.Contains(log.String(), "Listening on") {
		select {
		case err := <-ended:
			ended <- err
			t.Fatalf("Keycloak has ended: %v\n%s", err, &log)
		case <-time.After(time.Second):
		}
	}

	return "http://127.0.0.1:" + port + "/realms/acme"
}

var (
	formAction = regexp.MustCompile(`<form[^>]* action="([^"]+)"`)
	hiddenCode = regexp.MustCompile(`name="code" value="([^"]+)"`)
)

// submitForms fills in Keycloak's pages from an address on, until one has no form.
func (b browser) submitForms(address string) (end *url.URL, page string) {
	b.t.Helper()
	end, page = b.open(address, nil)
	for range 4 {
		action := formAction.FindStringSubmatch(page)
		if action == nil {
			break
		}
		form := url.Values{"username": {"ann"}, "password": {password}, "accept": {"Yes"}}
		if code := hiddenCode.FindStringSubmatch(page); code != nil {
			form.Set("code", code[1])
		}
		target, err := end.Parse(html.UnescapeString(action[1]))
		check(b.t, err)
		end, page = b.open(target.String(), form)
	}

	return end, page
}

func TestKeycloak(t *testing.T) {
	issuer, secret := startKeycloak(t), filepath.Join(t.TempDir(), "secret")
	check(t, os.WriteFile(secret, []byte("only-the-hub-knows\r\n"), 0o600))
	v := newVendor(t, func(c *hub.Config) {
		c.Access.OIDC = &auth.OIDC{
			Issuer: issuer, ClientID: "console", ClientSecretFile: secret, CommandLine: auth.PublicClient{ClientID: "cli"}, UserInfo: true,
			Roles: []auth.Binding{{Group: "developers", Role: access.Operator, Tenant: "acme"}},
		}
	})
	v.customer("acme")
	if got := v.caller("", "").call("AccessService/GetLogin", "{}"); strings.Contains(got, "only-the-hub-knows") {
		t.Errorf("the hub tells its secret: %s", got)
	}

	for flag, prompt := range map[string]string{"--no-browser": loginPage, "--device": `Open (\S+ on any machine, and enter the code \S+)\n`} {
		config := filepath.Join(t.TempDir(), "config.yaml")
		said, err := v.interact(config, fmt.Sprintf("login %s --ca %s %s", v.addr, v.caFile(), flag), prompt, func(match string) {
			words := strings.Fields(match)
			if flag == "--device" {
				words[0] += "?user_code=" + words[len(words)-1]
			}
			end, page := newBrowser(t).submitForms(words[0])
			if end.Path != "/callback" && !strings.Contains(page, "Device Login Successful") {
				t.Fatalf("login %s: %q ends at %s:\n%s", flag, match, end, page)
			}
		})
		if err != nil || !strings.Contains(said, "operator of tenant acme") {
			t.Fatalf("login %s: %v\n%s", flag, err, said)
		}
		before := sessionOf(t, config).IDToken
		if v.says(config, "whoami", "developers"); sessionOf(t, config).IDToken == before {
			t.Errorf("login %s: the token was not renewed", flag)
		}
		v.says(config, "logout", "signed out")
	}

	b := newBrowser(t)
	b.client.Transport = v.caller("", "").client.Transport
	var back string
	b.client.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		back = r.URL.Fragment

		return nil
	}
	if _, page := b.submitForms("https://" + v.addr + "/console/login"); !strings.HasPrefix(back, "link=") {
		t.Errorf("the console's login ends with %q: %.500s", back, page)
	}
}
