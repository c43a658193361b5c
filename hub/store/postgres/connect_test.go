package postgres

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

// renewCertificate writes a new self-signed certificate for loopback, and its key. It serves as root, server and client.
func renewCertificate(t *testing.T, dir string) *tls.Config {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "hub"}, NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, signing := x509.CreateCertificate(rand.Reader, template, template, public, key)
	keyDER, encoding := x509.MarshalPKCS8PrivateKey(key)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	err = errors.Join(signing, encoding, os.WriteFile(filepath.Join(dir, "tls.crt"), certificate, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificate)
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, ClientCAs: roots, ClientAuth: tls.RequireAndVerifyClientCert,
	}
}

func TestANewConnectionReadsTheCertificatesAgain(t *testing.T) {
	lis, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	var server atomic.Pointer[tls.Config]
	var handshakes atomic.Int32
	go func() { // as much of a server as the handshake needs
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			const sslRequestBytes = 8
			_, _ = io.CopyN(io.Discard, conn, sslRequestBytes)
			_, _ = conn.Write([]byte("S"))
			if tls.Server(conn, server.Load()).HandshakeContext(t.Context()) == nil {
				handshakes.Add(1)
			}
			conn.Close()
		}
	}()
	dir := t.TempDir()
	renewCertificate(t, dir)
	url := fmt.Sprintf("postgres://hub@%s/hub?sslmode=verify-full&connect_timeout=60&sslrootcert=%[2]s/tls.crt&sslcert=%[2]s/tls.crt&sslkey=%[2]s/tls.key", lis.Addr(), dir)
	db, err := Open(t.Context(), func() (string, error) { return url, nil })
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	server.Store(renewCertificate(t, dir))
	if _, err := db.State(t.Context()); handshakes.Load() == 0 {
		t.Errorf("no handshake with the renewed certificates: %v", err)
	}
}
