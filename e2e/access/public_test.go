package access

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// writeCertificate writes a new certificate for localhost, which is its own root.
func writeCertificate(t *testing.T, certFile, keyFile string) {
	t.Helper()
	key, err := identity.NewKey()
	check(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	check(t, err)
	text, err := identity.EncodeKey(key)
	check(t, err)
	check(t, os.WriteFile(keyFile, text, 0o600))
	check(t, os.WriteFile(certFile, identity.EncodeCertificates(&x509.Certificate{Raw: der}), 0o600))
}

func TestTheAdminPortShowsAPublicCertificateAndFollowsItsFiles(t *testing.T) {
	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	writeCertificate(t, certFile, keyFile)
	v := newVendor(t, func(c *hub.Config) { c.Access.CertFile, c.Access.KeyFile = certFile, keyFile })
	_, port, _ := net.SplitHostPort(v.addr)
	customer := v.token(v.root, "ci", "--role viewer --hub-address localhost:"+port)
	v.must(customer, "whoami") // with the hub's root, at the public name
	v.must(v.root, "config set-context hub --hub localhost:"+port)
	v.must(v.root, "whoami")
	v.must(customer, "config set-context default-ci --ca "+certFile)
	v.must(customer, "whoami")

	writeCertificate(t, certFile, keyFile)
	eventually(t, "the new certificate", func() bool { return v.command(customer, "whoami", new(strings.Builder))() == nil })
	check(t, os.WriteFile(keyFile, []byte("half written"), 0o600))
	eventually(t, "the warning", func() bool {
		v.must(customer, "whoami")

		return strings.Contains(v.log.String(), "the last one stays in use")
	})
}

func TestTokensAndLoginsPassAnIngress(t *testing.T) {
	p, ingress := newProvider(t), httptest.NewUnstartedServer(nil)
	address := ingress.Listener.Addr().String()
	v := newVendor(t, p.trusted, func(c *hub.Config) { c.Access.PublicAddress = address })
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: v.addr})
	proxy.Transport = v.caller("", "").client.Transport
	ingress.Config.Handler, ingress.TLS = proxy, &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS12}
	ingress.StartTLS()
	defer ingress.Close()
	roots := v.path("public.pem")
	check(t, os.WriteFile(roots, identity.EncodeCertificates(ingress.Certificate()), 0o600))

	customer := v.token(v.root, "ci", "--all-tenants --role admin")
	if text := read(t, customer); strings.Contains(text, "caData") || !strings.Contains(text, address) {
		t.Errorf("the context is not for the ingress:\n%s", text)
	}
	v.refused(customer, "whoami", "cannot verify the server")
	v.must(customer, "config set-context hub-ci --ca "+roots)
	v.must(customer, "backup "+v.path("backup"))
	said, err := v.interact(customer, "login --no-browser", loginPage, func(page string) { p.signIn(page, "hub-viewer") })
	if err != nil || !strings.Contains(said, "viewer of the hub") {
		t.Errorf("%v\n%s", err, said)
	}
}
