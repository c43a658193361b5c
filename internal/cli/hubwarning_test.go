package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

func TestACommandPrintsTheWarningOfTheHubOnce(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(access.WarningHeader, r.URL.Query().Get("warning"))
	}))
	defer server.Close()
	var printed strings.Builder
	transport := &hubWarning{next: server.Client().Transport, to: &printed}
	for _, warning := range []string{"", "9+MiB%E2%80%AEfree", "8+MiB+free"} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"?warning="+warning, nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := transport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	}
	if got := printed.String(); !strings.HasPrefix(got, "warning: 9 MiB") || strings.Count(got, "\n") != 1 || strings.Contains(got, "\u202e") {
		t.Errorf("printed %q", got)
	}
}
