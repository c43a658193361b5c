package forward

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

const connectLimit = 5 * time.Second

// Serve forwards the requests of a listener on loopback to the hub at host:port, until ctx ends. config must have no client certificate.
func Serve(ctx context.Context, lis net.Listener, hub string, config *tls.Config) error {
	transport := &http.Transport{
		DialContext: (&net.Dialer{Timeout: connectLimit}).DialContext, TLSHandshakeTimeout: connectLimit, TLSClientConfig: config,
		ForceAttemptHTTP2: true, Proxy: http.ProxyFromEnvironment, HTTP2: &http.HTTP2Config{SendPingTimeout: 15 * time.Second},
	}
	defer transport.CloseIdleConnections()
	quiet := slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo) // the page shows that the hub is away
	proxy := &httputil.ReverseProxy{
		Transport: transport, FlushInterval: -1, ErrorLog: quiet,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "https", Host: hub})
			r.SetXForwarded()
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, fmt.Sprintf("The hub at %s does not answer: %v", hub, err), http.StatusBadGateway)
		},
	}
	server := &http.Server{ReadHeaderTimeout: connectLimit, ErrorLog: quiet, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !access.SafeURL(&url.URL{Scheme: "http", Host: r.Host}) { // a foreign site whose name points here
			http.Error(w, "Use the address that `waterwheel console` printed.", http.StatusMisdirectedRequest)

			return
		}
		proxy.ServeHTTP(w, r)
	})}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(lis); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("forwarding to %s: %w", hub, err)
	}

	return nil
}
