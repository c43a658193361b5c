package hub

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/nettest"
)

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

func TestABackupMayTakeLongerThanOtherCalls(t *testing.T) {
	for _, protocol := range []string{"h2", "http/1.1"} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			log, port := slog.New(slog.DiscardHandler), nettest.Listen(1<<20)
			authority, err := ca.Create(dir, "td")
			if err != nil {
				t.Fatal(err)
			}
			source, err1 := authority.HubSource(nil, log)
			cert, err2 := authority.Admin("jo", time.Hour)
			if err1 != nil || err2 != nil {
				t.Fatal(err1, err2)
			}
			server := newAdminServer(source, "td", admin.Handler(admin.Config{
				Logger: log,
				Backup: func(context.Context) (io.ReadSeekCloser, store.Revision, error) {
					time.Sleep(3 * requestTimeout)

					return inMemory{bytes.NewReader(make([]byte, 3<<20))}, 7, nil
				},
			}), log)
			go server.ServeTLS(port, "", "")
			defer server.Close()
			transport := &http.Transport{
				DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return port.DialContext(ctx) },
				TLSClientConfig: identity.ClientTLS(identity.Client{
					Source: identity.NewStaticSource(cert, source.Roots()), TrustDomain: "td", NextProtos: []string{protocol},
				}),
				ForceAttemptHTTP2: protocol == "h2",
			}
			defer transport.CloseIdleConnections()
			var out strings.Builder
			client := connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: transport}, "https://hub.test"))
			code := cli.Call(t.Context(), client, nil, &out, "backup", dir+"/hub.backup")
			if said := out.String(); code != cli.ExitOK || !strings.Contains(said, "The hub is copying") || !strings.Contains(said, "3.0 MiB, revision 7") {
				t.Errorf("%s: exit %d: %s", protocol, code, said)
			}
		})
	}
}
