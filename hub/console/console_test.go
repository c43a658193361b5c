package console

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

// request answers with 418 for what reaches the API.
func request(t *testing.T, method, path string, headers ...string) *httptest.ResponseRecorder {
	t.Helper()
	r, w := httptest.NewRequestWithContext(t.Context(), method, path, nil), httptest.NewRecorder()
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	Handler(Config{}, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) })).ServeHTTP(w, r)

	return w
}

func TestTheFirstPageHasAtMost100KBOfScript(t *testing.T) {
	scripts := regexp.MustCompile(`"(/assets/[^"]+\.js)"`).FindAllStringSubmatch(request(t, http.MethodGet, "/").Body.String(), -1)
	size := 0
	for _, script := range scripts {
		w := request(t, http.MethodGet, script[1], "Accept-Encoding", "gzip")
		size += w.Body.Len()
		packed, err := gzip.NewReader(w.Body)
		if err != nil {
			t.Fatalf("%s: %v", script[1], err)
		}
		if plain, _ := io.ReadAll(packed); string(plain) != request(t, http.MethodGet, script[1]).Body.String() {
			t.Errorf("%s differs when it is compressed", script[1])
		}
		if cache := w.Header().Get("Cache-Control"); !strings.Contains(cache, "immutable") {
			t.Errorf("%s: Cache-Control is %q", script[1], cache)
		}
	}
	t.Logf("%d bytes", size)
	if size == 0 || size > 100_000 {
		t.Errorf("%d scripts have %d bytes", len(scripts), size)
	}
}

func TestEachPageHasStrictHeadersAndIsCheckedForChanges(t *testing.T) {
	for _, path := range []string{"/", "/jobs", "/jobs/acme/clicks/logs", "/new", "/clusters", "/clusters/eu-1", "/access"} {
		w := request(t, http.MethodGet, path)
		h := w.Header()
		csp := h.Get("Content-Security-Policy")
		if w.Code != http.StatusOK || !strings.Contains(csp, "frame-ancestors 'none'") || !strings.Contains(csp, "default-src 'none'") ||
			strings.Contains(csp, "unsafe") || h.Get("Cache-Control") != "no-cache" || h.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s: %d, %v", path, w.Code, h)
		}
		if again := request(t, http.MethodGet, path, "If-None-Match", h.Get("ETag")); again.Code != http.StatusNotModified {
			t.Errorf("%s with its tag: %d", path, again.Code)
		}
	}
	for name := range files() {
		if kind := request(t, http.MethodGet, "/assets/"+name).Header().Get("Content-Type"); kind == "" {
			t.Errorf("%s has no content type", name)
		}
	}
	if w := request(t, http.MethodGet, "/assets/main-OLD.js"); w.Code != http.StatusNotFound {
		t.Errorf("an unknown file: %d", w.Code)
	}
}

func TestABrowserGetsTheConsoleAtAnUnknownAddress(t *testing.T) {
	w := request(t, http.MethodGet, "/job/clicks", "Accept", "text/html")
	if w.Code != http.StatusNotFound || w.Body.String() != request(t, http.MethodGet, "/").Body.String() {
		t.Errorf("%d, %s", w.Code, w.Body)
	}
	for path, accept := range map[string]string{
		"/job/clicks": "*/*", "/flink/ticket/": "text/html", "/waterwheel.admin.v1.JobService/GetJob": "text/html",
	} {
		if w := request(t, http.MethodGet, path, "Accept", accept); w.Code != http.StatusTeapot {
			t.Errorf("%s for %s does not reach the API: %d", path, accept, w.Code)
		}
	}
}

func TestOtherOriginsCannotPost(t *testing.T) {
	const method = "/waterwheel.admin.v1.JobService/DeleteJob"
	for site, want := range map[string]int{
		"": http.StatusTeapot, "same-origin": http.StatusTeapot, "same-site": http.StatusForbidden, "cross-site": http.StatusForbidden,
	} {
		if w := request(t, http.MethodPost, method, "Sec-Fetch-Site", site); w.Code != want {
			t.Errorf("from %q: %d, want %d", site, w.Code, want)
		}
	}
	for _, path := range []string{method, "/console/link", "/console/session"} {
		if w := request(t, http.MethodPost, path, "Origin", "null"); w.Code != http.StatusForbidden {
			t.Errorf("%s from a sandbox: %d", path, w.Code)
		}
	}
}
