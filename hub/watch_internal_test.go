package hub

import (
	"context"
	"net"
	"net/http"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
	"github.com/waterwheel-io/waterwheel/internal/nettest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

func TestAWatchOutlastsTheTimeoutsOfTheAdminPort(t *testing.T) {
	for _, protocol := range []string{"h2", "http/1.1"} {
		withFixture(t, func(f *fixture) {
			authority, port := identitytest.New(f.t, "td"), nettest.Listen(1<<20)
			server := newAdminServer(authority.Source(authority.Hub(time.Hour)), "td", admin.Handler(admin.Config{
				Store: f.hub.store, Session: f.hub.session, Logger: f.hub.log,
				Now: func(string) (flink.Figures, bool) { return flink.Figures{}, false },
			}), f.hub.log)
			go server.ServeTLS(port, "", "")
			defer server.Close()
			transport := &http.Transport{
				DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return port.DialContext(ctx) },
				TLSClientConfig: identity.ClientTLS(identity.Client{
					Source: authority.Source(authority.Admin("jo", time.Hour)), TrustDomain: "td", NextProtos: []string{protocol},
				}),
				ForceAttemptHTTP2: protocol == "h2",
			}
			defer transport.CloseIdleConnections()
			ctx, stop := context.WithCancel(f.t.Context())
			defer stop()
			client := connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: transport}, "https://hub.test"))
			stream, err := adminv1connect.NewFleetServiceClient(client).WatchJobs(ctx, new(adminv1.WatchJobsRequest))
			f.check(err)
			defer stream.Close()
			for start := time.Now(); time.Since(start) < 3*requestTimeout; {
				if _, err := stream.Receive(); err != nil {
					f.t.Fatalf("%s, after %s: %v", protocol, time.Since(start), err)
				}
			}
		})
	}
}
