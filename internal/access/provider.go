package access

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"
)

// SafeURL reports whether credentials may go to a URL, and keys may come from it: it has TLS, or stays on this machine.
func SafeURL(u *url.URL) bool {
	host := u.Hostname()

	return u.Scheme == "https" && host != "" || u.Scheme == "http" && (host == "localhost" || net.ParseIP(host).IsLoopback())
}

// ProviderTransport calls an OpenID Connect provider, at safe URLs only. caFile has its roots; empty: the system's.
func ProviderTransport(caFile string) (http.RoundTripper, error) {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: time.Minute, ForceAttemptHTTP2: true}
	if caFile == "" {
		return safeOnly{t}, nil
	}
	text, err := os.ReadFile(caFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate in PEM form", caFile)
	}
	t.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}

	return safeOnly{t}, nil
}

// TokenSeparator stands between ID token and access token, where a bearer has both. No ID token has it.
const TokenSeparator = "~"

type safeOnly struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (s safeOnly) RoundTrip(r *http.Request) (*http.Response, error) {
	if !SafeURL(r.URL) {
		return nil, fmt.Errorf("the provider's address %s does not use https", r.URL.Redacted())
	}

	return s.next.RoundTrip(r)
}
