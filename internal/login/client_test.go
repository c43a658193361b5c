package login_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/waterwheel-io/waterwheel/internal/login"
)

func TestOfflineAccessIsAskedForAsTheProviderSupportsIt(t *testing.T) {
	for supported, want := range map[string]string{
		`["openid", "email", "offline_access"]`: "scope=openid+email+offline_access&",
		`null`:                                  "scope=openid+email+offline_access&",
		`["openid", "email"]`:                   "scope=openid+email&",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, `{"issuer": "http://%s", "authorization_endpoint": "https://id.test/login", "scopes_supported": %s}`, r.Host, supported)
		}))
		found, err := oidc.NewProvider(t.Context(), server.URL)
		server.Close()
		if err != nil {
			t.Fatal(err)
		}
		page := login.NewClient(found, "cli", "", []string{"email", "offline_access"}).LoginPage("state", "verifier", "nonce")
		if !strings.Contains(page, want) || strings.Contains(page, "access_type=offline") == strings.Contains(want, "offline") {
			t.Errorf("with the scopes %s: %s", supported, page)
		}
	}
}
