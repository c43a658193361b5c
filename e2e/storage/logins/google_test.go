//go:build long && linux

package logins

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/e2e/internal/emulator"
)

// notAboutObjects matches the calls about buckets, which the role of gke.md does not allow.
var notAboutObjects = regexp.MustCompile(`^/storage/v1/b(/[^/]+)?/?$`)

func startGCS(t *testing.T, c *cloud) {
	t.Helper()
	judge := func(r *http.Request) error {
		switch {
		case notAboutObjects.MatchString(r.URL.Path):
			return errForbidden
		case strings.HasSuffix(r.URL.Path, "/batch/storage/v1") && r.Header.Get("Authorization") == "":
			return c.checkBatch(r)
		}
		return c.checkBearer(r)
	}
	var unguarded http.Handler
	gcs := emulator.StartGCS(t, func(server http.Handler) http.Handler {
		unguarded = server
		return c.guard(withoutDoubleSlash(server), judge, refuseAsGCS)
	})
	// Google's client trusts only the authorities in its jar, so no mock can answer at the real name.
	c.helmArgs = []string{"--set-json", fmt.Sprintf(`flink.settings={"gs.storage.root.url": %q}`, gcs.Settings["gs.storage.root.url"])}
	created := httptest.NewRecorder()
	unguarded.ServeHTTP(created, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/storage/v1/b", strings.NewReader(`{"name": "acme-state"}`)))
	if created.Code != http.StatusOK {
		t.Fatalf("create the bucket: %d %s", created.Code, created.Body)
	}
}

// withoutDoubleSlash serves both of the plugin's clients: one needs a slash at the end of the root URL, and the other adds its own.
func withoutDoubleSlash(server http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "//") {
			http.StripPrefix("/", server).ServeHTTP(w, r)
			return
		}
		server.ServeHTTP(w, r)
	})
}

func (a *authority) checkBearer(r *http.Request) error {
	_, err := a.check(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	return err
}

var bearerOfPart = regexp.MustCompile(`(?i)\nauthorization: Bearer (\w+)`)

// checkBatch admits a batch whose calls each bring their own token.
func (a *authority) checkBatch(r *http.Request) error {
	body, err := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	tokens := bearerOfPart.FindAllSubmatch(body, -1)
	if err != nil || len(tokens) == 0 {
		return errUnknown
	}
	for _, token := range tokens {
		if _, err := a.check(string(token[1])); err != nil {
			return err
		}
	}
	return nil
}

func refuseAsGCS(w http.ResponseWriter, _ *http.Request, why error) {
	status, reason, message := http.StatusUnauthorized, "authError", "Invalid Credentials"
	if errors.Is(why, errForbidden) {
		status, reason, message = http.StatusForbidden, "forbidden", "Caller does not have storage.objects.get access to the Google Cloud Storage object."
	}
	details := []map[string]string{{"message": message, "domain": "global", "reason": reason}}
	answerJSON(w, status, map[string]any{"error": map[string]any{"code": status, "message": message, "errors": details}})
}

// giveWorkloadIdentity serves GKE's metadata. It refuses tokens if the pods' account is not bound to the Google account that it names.
func giveWorkloadIdentity(isBound bool) setUp {
	return func(t *testing.T, c *cloud) {
		t.Helper()
		serveSource(t, cloudpages.MetadataAddress, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Metadata-Flavor", "Google")
			switch path := r.URL.Path; {
			case path == "/":
				fmt.Fprintln(w, "computeMetadata/")
			case r.Header.Get("Metadata-Flavor") != "Google":
				http.Error(w, "Missing required header: Metadata-Flavor", http.StatusForbidden)
			case path == "/computeMetadata/v1/project/project-id":
				fmt.Fprint(w, "acme")
			case path != "/computeMetadata/v1/instance/service-accounts/default/token":
				http.NotFound(w, r)
			case !isBound:
				http.Error(w, "Unable to generate access token; IAM returned 403 Forbidden", http.StatusForbidden)
			default:
				answerJSON(w, http.StatusOK, map[string]any{"access_token": c.issueTemporary().id, "expires_in": c.life.Seconds(), "token_type": "Bearer"})
			}
		}))
	}
}
