package workloadtest

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"maps"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/spiffe/go-spiffe/v2/proto/spiffe/workload"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// Server gives every caller the SVIDs of all registered IDs. Its methods belong to the test's goroutine.
type Server struct {
	tb     testing.TB
	path   string
	key    *ecdsa.PrivateKey
	root   *x509.Certificate
	ids    []string
	server *grpc.Server

	mu        sync.Mutex // guards what follows
	svids     []*workload.X509SVID
	federated map[string][]byte
	changed   chan struct{} // closed and replaced at each change
}

// New starts the Workload API of a trust domain. It ends with the test.
func New(tb testing.TB, trustDomain string) *Server {
	tb.Helper()
	s := &Server{tb: tb, federated: map[string][]byte{}, changed: make(chan struct{})}
	dir, err := os.MkdirTemp("", "ww") //nolint:usetesting // the path of a socket has at most 107 bytes
	s.must(err)
	s.path = filepath.Join(dir, "api.sock")
	s.key, err = identity.NewKey()
	s.must(err)
	s.root = &x509.Certificate{
		Subject: pkix.Name{CommonName: trustDomain}, URIs: []*url.URL{{Scheme: "spiffe", Host: trustDomain}},
		NotAfter: time.Now().Add(24 * time.Hour), IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}
	s.root = s.sign(s.root, s.key)
	s.Start()
	tb.Cleanup(func() {
		s.Stop()
		s.must(os.RemoveAll(dir))
	})

	return s
}

// Socket is its address.
func (s *Server) Socket() string { return "unix://" + s.path }

// Start serves again after Stop.
func (s *Server) Start() {
	lis, err := new(net.ListenConfig).Listen(s.tb.Context(), "unix", s.path)
	s.must(err)
	server := grpc.NewServer()
	workload.RegisterSpiffeWorkloadAPIServer(server, api{server: s})
	s.server = server
	go server.Serve(lis) //nolint:errcheck // ends with Stop
}

// Stop ends all calls and removes the socket.
func (s *Server) Stop() { s.server.Stop() }

// Register adds an ID, and renews all SVIDs.
func (s *Server) Register(id string) {
	s.ids = append(s.ids, id)
	s.Renew()
}

// Unregister removes all IDs.
func (s *Server) Unregister() {
	s.ids = nil
	s.Renew()
}

// Renew sends new SVIDs that are valid for an hour.
func (s *Server) Renew() { s.RenewFor(time.Hour) }

// RenewFor sends new SVIDs that have been valid for an hour, and are for so much longer.
func (s *Server) RenewFor(life time.Duration) {
	var svids []*workload.X509SVID
	for _, id := range s.ids {
		uri, err := url.Parse(id)
		s.must(err)
		key, err := identity.NewKey()
		s.must(err)
		der, err := x509.MarshalPKCS8PrivateKey(key)
		s.must(err)
		leaf := s.sign(&x509.Certificate{
			URIs: []*url.URL{uri}, NotAfter: time.Now().Add(life), KeyUsage: x509.KeyUsageDigitalSignature,
			ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		}, key)
		svids = append(svids, &workload.X509SVID{SpiffeId: id, X509Svid: leaf.Raw, X509SvidKey: der, Bundle: s.root.Raw})
	}
	s.change(func() { s.svids = svids })
}

// Trust adds the bundle of another trust domain.
func (s *Server) Trust(other *Server) {
	s.change(func() { s.federated[other.root.URIs[0].String()] = other.root.Raw })
}

func (s *Server) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *Server) sign(tmpl *x509.Certificate, key *ecdsa.PrivateKey) *x509.Certificate {
	tmpl.NotBefore, tmpl.BasicConstraintsValid = time.Now().Add(-time.Hour), true
	der, err := x509.CreateCertificate(rand.Reader, tmpl, s.root, &key.PublicKey, s.key)
	s.must(err)
	cert, err := x509.ParseCertificate(der)
	s.must(err)

	return cert
}

func (s *Server) must(err error) {
	s.tb.Helper()
	if err != nil {
		s.tb.Fatal(err)
	}
}

type api struct {
	workload.SpiffeWorkloadAPIServer // nil: hub and agent call only FetchX509SVID

	server *Server
}

// FetchX509SVID implements the Workload API.
func (a api) FetchX509SVID(_ *workload.X509SVIDRequest, stream grpc.ServerStreamingServer[workload.X509SVIDResponse]) error {
	for s := a.server; ; {
		s.mu.Lock()
		answer, changed := &workload.X509SVIDResponse{Svids: slices.Clone(s.svids), FederatedBundles: maps.Clone(s.federated)}, s.changed
		s.mu.Unlock()
		if len(answer.GetSvids()) == 0 {
			return status.Error(codes.PermissionDenied, "no identity issued")
		}
		if err := stream.Send(answer); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-stream.Context().Done():
			return stream.Context().Err()
		}
	}
}
