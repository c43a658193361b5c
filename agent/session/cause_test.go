package session

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
	"github.com/waterwheel-io/waterwheel/internal/nettest"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

func TestEachNewCauseOfAFailedConnectionIsLoggedOnceAndExported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, stranger := identitytest.New(t, "td"), identitytest.New(t, "td")
		strangerTLS := identity.ServerTLS(identity.Server{Source: stranger.Source(stranger.Hub(time.Hour)), TrustDomain: "td"})
		port := nettest.Listen(1 << 20)
		defer port.Close()
		go func() {
			for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
				_, _ = io.Copy(io.Discard, tls.Server(conn, strangerTLS))
				conn.Close()
			}
		}()
		var log bytes.Buffer
		registry := prometheus.NewRegistry()
		c := &Client{log: slog.New(slog.NewTextHandler(&log, nil)), cfg: Config{
			Address: "hub:7443", Jitter: func() float64 { return 0.5 }, Metrics: telemetry.NewAgent(registry, States()...),
			Credentials: credentials.NewTLS(identity.ClientTLS(identity.Client{Source: ours.Source(nil), TrustDomain: "td"})),
		}}
		for _, step := range []struct{ dialError, line, cause string }{
			{"connection refused", "connection refused", "unavailable"},
			{"no route to host", "no route to host", "unavailable"},
			{"", "waterwheel-agent doctor", "untrusted"},
			{"connection refused", "connection refused", "unavailable"},
		} {
			log.Reset()
			for try := range 3 {
				c.cfg.DialContext = func(ctx context.Context, _ string) (net.Conn, error) {
					if step.dialError == "" {
						return port.DialContext(ctx)
					}

					return nil, fmt.Errorf("from port %d: %s", 9+try, step.dialError)
				}
				c.once(t.Context(), try)
			}
			if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, step.line) {
				t.Errorf("the log has %q, want one line with %q", got, step.line)
			}
			families, err := registry.Gather()
			if err != nil {
				t.Fatal(err)
			}
			var causes []string
			for _, f := range families {
				for _, m := range f.GetMetric() {
					if f.GetName() == "waterwheel_agent_session_error" {
						causes = append(causes, m.GetLabel()[0].GetValue())
					}
				}
			}
			if got := strings.Join(causes, " "); got != step.cause {
				t.Errorf("after %q the metric has the causes %q, want %q", step.line, got, step.cause)
			}
		}
	})
}
