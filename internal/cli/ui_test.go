package cli

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/flinkui"
)

func TestFlinksUIIsServedOnlyAtThePrintedAddress(t *testing.T) {
	for _, c := range []struct {
		method, url, site string
		status            int
		read              string
	}{
		{"GET", "http://127.0.0.1:8081/KEY/", "", 200, "/"},
		{"GET", "http://localhost:8081/KEY/jobs/overview?get=a", "cross-site", 200, "/jobs/overview?get=a"},
		{"GET", "http://127.0.0.1:8081/KEY", "", 302, ""},
		{"GET", "http://127.0.0.1:8081/overview", "", 403, ""},
		{"GET", "http://127.0.0.1:8081/KEYS/overview", "", 403, ""},
		{"GET", "http://rebound.test:8081/KEY/overview", "", 403, ""},
		{"GET", "http://127.0.0.1:8081/KEY/main.js", "same-origin", 403, ""},
		{"PATCH", "http://127.0.0.1:8081/KEY/jobs/1", "", 405, ""},
		{"POST", "http://127.0.0.1:8081/KEY/jars/upload", "", 405, ""},
	} {
		var read string
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), c.method, c.url, http.NoBody)
		r.Header.Set("Sec-Fetch-Site", c.site)
		localUI("KEY", func(_ context.Context, path string) (flinkui.Page, error) {
			read = path
			return flinkui.Page{Status: http.StatusOK, ContentType: "text/html", Body: []byte("<script></script>")}, nil
		}).ServeHTTP(w, r)
		policy := w.Header().Get("Content-Security-Policy")
		if w.Code != c.status || read != c.read || !strings.HasPrefix(policy, "sandbox allow-scripts;") {
			t.Errorf("%s %s: status %d, read %q, policy %q", c.method, c.url, w.Code, read, policy)
		}
	}
}
