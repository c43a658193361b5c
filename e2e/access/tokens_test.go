package access

import (
	"fmt"
	"io"
	"net/http/httptrace"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/waterwheel-io/waterwheel/hub"
)

const whoAmI = "AccessService/WhoAmI"

func TestATokenWorksFromAContextAFileAndTheEnvironment(t *testing.T) {
	v := newVendor(t)
	v.customer("acme")
	file := v.token(v.root, "ci", "--tenant acme --role operator")
	secret, own := v.secretOf(file), v.path("own.yaml")
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the token's file: %v, %v", info, err)
	}
	v.must(own, "config import "+file)
	v.says(own, "whoami", "operator of tenant acme")

	check(t, os.WriteFile(v.path("token"), []byte(secret+"\r\n"), 0o600))
	v.must(own, "config set-context filed --use --hub "+v.addr+" --ca "+v.caFile()+" --token-file "+v.path("token"))
	v.says(own, "whoami", "token/acme/ci")

	t.Setenv("WATERWHEEL_TOKEN", secret)
	v.says(v.root, "whoami", "token/acme/ci") // not the context's certificate
	none := v.path("none.yaml")
	t.Setenv("WATERWHEEL_HUB", v.addr)
	t.Setenv("WATERWHEEL_TENANT", "acme")
	v.refused(none, "get jobs", "WATERWHEEL_CA_FILE")
	t.Setenv("WATERWHEEL_CA_FILE", v.caFile())
	v.must(none, "get jobs")
	t.Setenv("WATERWHEEL_TOKEN", secret[:40])
	v.refused(none, "get jobs", "copy it again")
}

func TestTheHubKeepsNoTokenButItsHash(t *testing.T) {
	v := newVendor(t)
	file := v.token(v.root, "ci", "--role viewer")
	v.refused(file, "tenant create acme", "needs the role admin of the hub")
	v.must(v.root, "backup "+v.path("backup"))
	random := v.secretOf(file)[4:68]
	for what, text := range map[string]string{"backup": read(t, v.path("backup")), "log": v.log.String(), "list": v.must(v.root, "token list -o json")} {
		if strings.Contains(text, random) || !strings.Contains(text, "ci") {
			t.Errorf("the %s has the token, or lacks its name", what)
		}
	}
}

func TestNobodyGrantsMoreThanItHolds(t *testing.T) {
	v := newVendor(t)
	v.customer("acme")
	v.customer("globex")
	boss := v.token(v.root, "boss", "--tenant acme --role admin --expires 2h")
	v.refused(boss, "token create x --role viewer --all-tenants", "needs the role admin of the hub")
	v.refused(boss, "token create x --role viewer --tenant globex", "needs the role admin of tenant globex")
	v.refused(boss, "token create x --role viewer --tenant *", "needs the role admin of the hub")
	child := v.token(boss, "child", "--role admin --expires 300d")
	grandchild := v.token(child, "grandchild", "--role operator")
	v.refused(grandchild, "token create x --role viewer", "needs the role admin")
	expiry := func(config string) string {
		_, rest, _ := strings.Cut(v.must(config, "whoami"), "Expires:")

		return strings.Fields(rest)[0]
	}
	if a, b := expiry(boss), expiry(grandchild); a != b {
		t.Errorf("a token until %s led to one until %s", a, b)
	}
	v.says(v.root, "token revoke token/acme/boss", "token/acme/grandchild revoked")
	v.refused(grandchild, "whoami", "revoked")
	v.says(v.root, "audit --tenant acme", "token.revoke")
	v.refused(v.token(v.root, "all", "--all-tenants --role admin"), "admin create forever --out "+v.path("forever"), "a token cannot call IssueAdmin")
}

func TestBadRequestsForTokensSayWhatIsRight(t *testing.T) {
	v := newVendor(t)
	taken := v.token(v.root, "ci", "--role viewer")
	for line, want := range map[string]string{
		"create x":                                  "--role is required",
		"create x --role opertor":                   `did you mean "operator"`,
		"create X! --role viewer":                   "a-z, 0-9 and -",
		"create x --role viewer --expires 400d":     "366 days",
		"create x --role viewer --expires soon":     "such as 12h or 30d",
		"create x --role viewer --tenant defualt":   `did you mean "default"`,
		"create ci --role viewer":                   "already has a token",
		"create x --role viewer --out " + taken:     "needs a new file",
		"create x --role no --out " + v.path("new"): "must be viewer",
		"revoke cj": `did you mean "ci"`,
	} {
		v.refused(v.root, "token "+line, want)
	}
	if _, err := os.Stat(v.path("new")); err == nil {
		t.Error("a refused token left a file")
	}
	if list := v.must(v.root, "token list"); strings.Count(list, "\n") != 2 {
		t.Errorf("refused requests created tokens:\n%s", list)
	}
}

func TestARevocationEndsOpenConnectionsAndOutlastsARestart(t *testing.T) {
	v := newVendor(t)
	v.must(v.root, "admin create ann --out "+v.path("ann"))
	ann := v.contextOf(v.path("ann"))
	callers := map[string]caller{
		"token revoke token/ci": v.caller(v.secretOf(v.token(v.root, "ci", "--all-tenants --role admin")), ""),
		"admin revoke ann":      v.caller("", v.path("ann")),
	}
	v.token(ann, "anns", "--role viewer")
	var said string
	for revoke, c := range callers {
		if got := c.call(whoAmI, "{}"); codeOf(t, got) != "ok" {
			t.Fatal(got)
		}
		// This call begins before the revocation, and sends its request after it.
		body, rest := io.Pipe()
		answer, begun, reused := make(chan string), make(chan struct{}), false
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
			GotConn: func(i httptrace.GotConnInfo) { reused = i.Reused }, WroteHeaders: func() { close(begun) },
		})
		go func() {
			got, _ := c.post(ctx, "TenantService/CreateTenant", "application/json", body) // an error leaves no JSON
			answer <- string(got)
		}()
		<-begun
		said += v.must(v.root, revoke)
		_, _ = io.WriteString(rest, `{"name": "late"}`) // the hub may have answered already
		check(t, rest.Close())
		if got := <-answer; codeOf(t, got) != "unauthenticated" || !reused {
			t.Errorf("after %s, on the open connection (%t): %s", revoke, reused, got)
		}
		c.client.CloseIdleConnections()
	}
	if !strings.Contains(said, "waterwheel token revoke token/default/anns") {
		t.Errorf("the admin's token is not named:\n%s", said)
	}
	v.must(v.root, "admin create ann --out "+v.path("ann2"))
	v.stop()
	v.start()
	for revoke, c := range callers {
		if got := c.call(whoAmI, "{}"); codeOf(t, got) != "unauthenticated" {
			t.Errorf("after %s and a restart: %s", revoke, got)
		}
	}
	v.says(v.contextOf(v.path("ann2")), "whoami", "admin/ann")
}

func TestThereIsAlwaysAWayIn(t *testing.T) {
	v := newVendor(t)
	v.refused(v.root, "admin revoke root --unlisted", "would lock itself out")
	v.must(v.root, "admin create ann --out "+v.path("ann"))
	ann := v.contextOf(v.path("ann"))
	v.refused(ann, "admin revoke root", "add --unlisted")
	v.must(ann, "admin revoke root --unlisted")
	v.says(ann, "admin list", "revoked")
	v.refused(v.root, "get jobs", "waterwheel-hub admin NEW-NAME --offline")
	files, err := hub.IssueAdmin(v.cfg, "rescue")
	check(t, err)
	v.says(v.contextOf(files), "whoami", "admin of the hub")
}

func TestATenantOverItsRateIsRefusedAndOthersAreNot(t *testing.T) {
	v := newVendor(t, func(c *hub.Config) { c.Access.RateLimit.Tenant = 1 })
	v.customer("acme")
	modest := v.token(v.root, "modest", "--role viewer")
	var tokens []caller
	for i := range 10 {
		tokens = append(tokens, v.callerOf("acme", fmt.Sprint("greedy", i), "viewer"))
	}
	var refused atomic.Int32
	var all sync.WaitGroup
	for _, greedy := range slices.Repeat(tokens, 2) { // within the burst of each token alone
		all.Go(func() {
			if got, _ := greedy.post(t.Context(), whoAmI, "application/json", strings.NewReader("{}")); strings.Contains(string(got), "resource_exhausted") {
				refused.Add(1)
			}
		})
	}
	all.Wait()
	if refused.Load() == 0 {
		t.Error("none of 20 calls was refused")
	}
	v.must(modest, "whoami")
	if got := v.caller("", filepath.Dir(v.caFile())).call(whoAmI, "{}"); codeOf(t, got) != "ok" {
		t.Error(got)
	}
}
