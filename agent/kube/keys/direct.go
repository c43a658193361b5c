package keys

import (
	"context"
	"net"
	"net/http"
)

// DirectHTTPClient is HTTPClient, but calls the IP address that locate gives for a host name, unless that is empty. The server
// has to prove the host name all the same.
func (g *Ring) DirectHTTPClient(dial Dial, locate func(host string) string) *http.Client {
	client := g.HTTPClient(dial)
	client.Transport = direct{next: client.Transport, locate: locate}
	return client
}

// direct changes the address of a request, and not only that of a new connection: idle ones are found by it.
type direct struct {
	next   http.RoundTripper
	locate func(host string) string
}

// hostKey is the context's key for the host name that an IP address stands for.
type hostKey struct{}

// RoundTrip implements http.RoundTripper.
func (d direct) RoundTrip(req *http.Request) (*http.Response, error) {
	host := req.URL.Hostname()
	ip := d.locate(host)
	if ip == "" {
		return d.next.RoundTrip(req)
	}
	req = req.Clone(context.WithValue(req.Context(), hostKey{}, host))
	req.URL.Host = net.JoinHostPort(ip, req.URL.Port())
	return d.next.RoundTrip(req)
}
