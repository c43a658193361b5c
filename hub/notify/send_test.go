package notify

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

func TestTheSignatureIsThatOfStandardWebhooks(t *testing.T) {
	secret, _ := base64.StdEncoding.DecodeString("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw") // the library for Python gives this signature
	if got := signature(secret, "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", []byte(`{"test": 2432232314}`)); got != "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=" {
		t.Error(got)
	}
}

// wiretap sends every connection to the test's server, and keeps where it was meant to go.
type wiretap struct {
	server    *httptest.Server
	addresses string // that names resolve to
	dialed    []string
}

func (w *wiretap) send(t *testing.T, cfg Config, url string) attempt {
	t.Helper()
	s, err := newSender(cfg, Network{
		Lookup: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return resolvesTo(w.addresses)(ctx, host)
		},
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			if w.dialed = append(w.dialed, address); strings.HasPrefix(address, "203.0.113.99") {
				return nil, errors.New("refused by " + address)
			}

			return new(net.Dialer).DialContext(ctx, "tcp", w.server.Listener.Addr().String())
		},
	}, Key("key"), "td")
	if err != nil {
		t.Fatal(err)
	}
	hook := store.Webhook{Tenant: "acme", ID: "1"}
	hook.SealedURL, w.dialed = s.key.seal(hook, url), nil
	a := s.send(t.Context(), hook, store.Event{ID: "e", Type: testEvent})
	if strings.Contains(a.Result, "SECRET") || strings.Contains(a.Result, "203.0") {
		t.Errorf("the result tells too much: %s", a.Result)
	}

	return a
}

func TestADeliveryGoesOnlyToTheAddressThatWasChecked(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/SECRET/moved":
			http.Redirect(w, r, "/SECRET", http.StatusTemporaryRedirect)
		case "/SECRET/echo":
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = io.WriteString(conn, r.URL.Path+"\r\n\r\n")
			conn.Close()
		case "/SECRET/bad":
			http.Error(w, r.URL.Path, http.StatusBadRequest)
		}
	}))
	defer server.Close()
	tap, cfg := &wiretap{server: server, addresses: "203.0.113.99 203.0.113.5"}, Config{Allow: []string{"http://example.com"}}
	for path, want := range map[string]string{
		"": "200 OK", "/moved": "307 Temporary Redirect: the hub follows no redirect", "/echo": "no valid answer", "/bad": "400 Bad Request",
	} {
		a := tap.send(t, cfg, "http://example.com/SECRET"+path)
		if !strings.HasPrefix(a.Result, want) || a.Delivered != (path == "") || a.final != (path == "/bad") ||
			!slices.Equal(tap.dialed, []string{"203.0.113.99:80", "203.0.113.5:80"}) {
			t.Errorf("%q: %+v by %v", path, a, tap.dialed)
		}
	}
	if a := tap.send(t, Config{}, "http://example.com/SECRET"); a.Delivered || tap.dialed != nil {
		t.Errorf("no longer allowed: %+v by %v", a, tap.dialed)
	}
	tap.addresses = "192.168.0.1"
	if a := tap.send(t, cfg, "http://example.com/SECRET"); a.Delivered || tap.dialed != nil {
		t.Errorf("private by now: %+v by %v", a, tap.dialed)
	}
	tap.addresses, cfg.Proxy = "", "http://proxy.test:3128"
	if a := tap.send(t, cfg, "http://example.com/SECRET"); !a.Delivered || !slices.Equal(tap.dialed, []string{"proxy.test:3128"}) {
		t.Errorf("with a proxy: %+v by %v", a, tap.dialed)
	}
}

func TestAPrivateRootCountsOnlyIfItIsConfigured(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	defer server.Close()
	tap, cfg := &wiretap{server: server, addresses: "203.0.113.5"}, Config{Allow: []string{"https://*"}}
	if a := tap.send(t, cfg, "https://example.com/SECRET"); !strings.Contains(a.Result, "webhooks.caFile") {
		t.Errorf("%+v", a)
	}
	cfg.CAFile = filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(cfg.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	if a := tap.send(t, cfg, "https://example.com/SECRET"); !a.Delivered {
		t.Errorf("%+v", a)
	}
	if a := tap.send(t, cfg, "https://example.net/SECRET"); !strings.Contains(a.Result, "not valid for its name") {
		t.Errorf("%+v", a)
	}
}

func TestAReceiverSaysWhenToTryAgainOrThatItIsGone(t *testing.T) {
	var status atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "120")
		w.WriteHeader(int(status.Load()))
	}))
	defer server.Close()
	tap, cfg := &wiretap{server: server, addresses: "203.0.113.5"}, Config{Allow: []string{"http://example.com"}}
	status.Store(http.StatusTooManyRequests)
	if a := tap.send(t, cfg, "http://example.com/"); a.final || a.retryAfter != 2*time.Minute {
		t.Errorf("%+v", a)
	}
	status.Store(http.StatusGone)
	if a := tap.send(t, cfg, "http://example.com/"); !a.final || !strings.Contains(a.Result, "delete the webhook") {
		t.Errorf("%+v", a)
	}
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Duration{"Tue, 01 Jan 2030 00:05:00 GMT": 5 * time.Minute, "999999": time.Hour, "-1": 0, "": 0} {
		if got := retryAfter(text, now); got != want {
			t.Errorf("Retry-After: %s means %s, want %s", text, got, want)
		}
	}
}

func TestSlackGetsControlAndDirectionCharactersWrittenOut(t *testing.T) {
	e := store.Event{Type: jobStopped, Job: "clicks", Cluster: "north", By: "user/\u2066ann", Message: "\x1b[2J \u202eevil שלום"}
	body, _, err := encode(store.Webhook{Tenant: "acme", Format: slack}, e, "td")
	for _, want := range []string{`By user/\\u2066ann`, `\\x1b[2J \\u202eevil שלום`} {
		if err != nil || !strings.Contains(string(body), want) {
			t.Errorf("%q lacks %s: %v", body, want, err)
		}
	}
}

func TestTextsStayTextInSlack(t *testing.T) {
	e := store.Event{Type: jobStopped, Job: "clicks", Cluster: "north", By: "user/<@U1>", Message: "<!channel> <https://example.net|click> " + strings.Repeat("&", maxMessage)}
	body, _, err := encode(store.Webhook{Tenant: "acme", Format: slack}, e, "td")
	var got struct {
		Text   string
		Blocks []struct{ Text struct{ Type, Text string } }
	}
	if err := errors.Join(err, json.Unmarshal(body, &got)); err != nil || len(got.Blocks) != 3 || got.Text != "Job acme/clicks needs a person: it has stopped in north" {
		t.Fatalf("%s, %v", body, err)
	}
	for _, b := range got.Blocks {
		if b.Text.Type != "plain_text" || strings.ContainsAny(b.Text.Text, "<>") || len([]rune(b.Text.Text)) > maxSlackText {
			t.Errorf("%.100v", b)
		}
	}
}
