//go:build long && linux

package logins

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

// cloud is all that the pods of one test find around them.
type cloud struct {
	*authority
	hosts    map[string]http.Handler // what answers with TLS, by its name
	secret   map[string]string       // the keys of the Secret with credentials
	injected []string                // the variables that the cloud's webhook adds to each pod
	helmArgs []string                // values beside those of the page
}

func newCloud() *cloud {
	return &cloud{authority: newAuthority(), hosts: map[string]http.Handler{}}
}

// serveHosts answers at the cloud's names. It returns the flags with which Java resolves only those, and trusts their certificate.
func (c *cloud) serveHosts(t *testing.T) (javaFlags []string) {
	t.Helper()
	names := slices.Collect(maps.Keys(c.hosts))
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	framework.Must(t, err)
	template := &x509.Certificate{DNSNames: names, NotAfter: time.Now().Add(time.Hour)}
	template.Subject.CommonName = "cloud"
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	framework.Must(t, err)
	certificate, err := x509.ParseCertificate(der)
	framework.Must(t, err)
	server := listen(t, "127.0.0.1:443", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.hosts[r.TLS.ServerName].ServeHTTP(w, r)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	server.StartTLS()

	trusted, err := pkcs12.Passwordless.EncodeTrustStore([]*x509.Certificate{certificate}, "")
	framework.Must(t, err)
	self, err := os.Hostname()
	framework.Must(t, err)
	hosts := "127.0.0.1 localhost " + self + " " + strings.Join(names, " ") + "\n" + cloudpages.MetadataAddress + " metadata.google.internal\n"
	dir := t.TempDir()
	return []string{
		"-Djdk.net.hosts.file=" + writeFile(t, filepath.Join(dir, "hosts"), []byte(hosts)),
		"-Djavax.net.ssl.trustStore=" + writeFile(t, filepath.Join(dir, "trusted.p12"), trusted),
		"-Duser.home=" + dir, // The real one may have credentials.
	}
}

// serveSource answers at an address that gives out credentials.
func serveSource(t *testing.T, address string, handler http.Handler) {
	t.Helper()
	listen(t, address+":80", handler).Start()
}

// dropPacketsTo lets connections to an address time out, as a NetworkPolicy does. Linux ignores them while a listener's queue is full.
func dropPacketsTo(t *testing.T, address string) {
	t.Helper()
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	framework.Must(t, err)
	t.Cleanup(func() { framework.Must(t, unix.Close(socket)) })
	framework.Must(t, unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1))
	framework.Must(t, unix.Bind(socket, &unix.SockaddrInet4{Addr: netip.MustParseAddr(address).As4(), Port: 80}))
	framework.Must(t, unix.Listen(socket, 0))
	filler, err := new(net.Dialer).DialContext(t.Context(), "tcp", address+":80")
	framework.Must(t, err)
	t.Cleanup(func() { framework.Must(t, filler.Close()) })
}

func listen(t *testing.T, address string, handler http.Handler) *httptest.Server {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
	framework.Must(t, err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}}
	t.Cleanup(server.Close)
	return server
}

func answerJSON(w http.ResponseWriter, status int, answer map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(answer) // The client reports an answer that it lacks.
}

// writeFile replaces a file at once, as the kubelet does.
func writeFile(t *testing.T, path string, content []byte) string {
	t.Helper()
	framework.Must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	framework.Must(t, replaceFile(path, content))
	return path
}

func replaceFile(path string, content []byte) error {
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
