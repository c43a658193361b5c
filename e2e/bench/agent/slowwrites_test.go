//go:build apiserver

package agent

import (
	"bytes"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

const (
	slowOneIn = 20
	slowBy    = 40 * time.Second // longer than the agent waits for any write
)

func BenchmarkSlowWrites(b *testing.B) {
	for b.Loop() {
		c, slow := NewCluster(b, false), new(slowWrites)
		in := install(b, c, writeKubeconfig(b, slow.before(b, c)))
		from := time.Now()
		slow.isOn.Store(true)
		in.createJobs()
		in.checkPeak()
		asked, err := c.Audit(AgentUser, from, time.Now())
		must(b, err)
		b.Logf("slow_writes=%d requests=%s", slow.writes.Load()/slowOneIn, asked.Words())
		if n := asked.By["list:flinkjobs"]; n > 0 {
			b.Errorf("the agent listed its records %d times", n)
		}
	}
}

// slowWrites delays some writes, except those of the agent's Lease. They reach the API server after the agent has given up.
type slowWrites struct {
	isOn   atomic.Bool
	writes atomic.Int64
}

// before starts a proxy, and returns how the agent reaches it.
func (s *slowWrites) before(b *testing.B, c *Cluster) *rest.Config {
	api, err := c.Agent(b.Context())
	must(b, err)
	target, err := url.Parse(api.Host)
	must(b, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	proxy.Transport, err = rest.TransportFor(api)
	must(b, err)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		counts := s.isOn.Load() && r.Method != http.MethodGet && !strings.Contains(r.URL.Path, "/leases")
		if counts && s.writes.Add(1)%slowOneIn == 0 {
			body, err := io.ReadAll(r.Body)
			if err != nil || pause(b.Context(), slowBy) != nil {
				return
			}
			r = r.WithContext(b.Context())
			r.Body = io.NopCloser(bytes.NewReader(body))
		}
		proxy.ServeHTTP(w, r)
	}))
	server.EnableHTTP2, server.Config.HTTP2 = true, &http.HTTP2Config{MaxConcurrentStreams: 1000}
	server.StartTLS()
	b.Cleanup(server.Close)
	trusted := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return &rest.Config{Host: server.URL, BearerToken: api.BearerToken, CAData: trusted}
}
