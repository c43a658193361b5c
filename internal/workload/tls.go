package workload

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/spiffe/go-spiffe/v2/spiffeid"
	"github.com/spiffe/go-spiffe/v2/svid/x509svid"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// Beside returns a server's configuration that also serves clients of identity.WorkloadProtocol, while the source has a valid SVID.
// All other clients get own, unchanged.
func (s *Source) Beside(own *tls.Config) *tls.Config {
	ours := identity.WorkloadTLS()
	ours.ClientAuth = tls.RequireAnyClientCert
	ours.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return s.certificate() }
	ours.VerifyConnection = func(state tls.ConnectionState) error {
		if state.NegotiatedProtocol != identity.WorkloadProtocol { // else the SVID would pass for one of the hub's own authority
			return fmt.Errorf("%w: protocol %q", identity.ErrUntrusted, state.NegotiatedProtocol)
		}
		_, err := s.verify(state.PeerCertificates)

		return err
	}
	both := own.Clone()
	both.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if slices.Contains(hello.SupportedProtos, identity.WorkloadProtocol) && s.Valid() {
			return ours, nil
		}

		return nil, nil //nolint:nilnil // crypto/tls then keeps the configuration
	}

	return both
}

// Client is the configuration of an agent that dials the hub with exactly this SPIFFE ID.
func (s *Source) Client(hubID string) *tls.Config {
	cfg := identity.WorkloadTLS()
	cfg.InsecureSkipVerify = true //nolint:gosec // VerifyConnection verifies, by SPIFFE ID instead of host name
	cfg.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return s.certificate() }
	cfg.VerifyConnection = func(state tls.ConnectionState) error { return s.CheckHub(state, hubID) }

	return cfg
}

// CheckHub refuses a server that is not the hub with this SPIFFE ID.
func (s *Source) CheckHub(state tls.ConnectionState, hubID string) error {
	if state.NegotiatedProtocol != identity.WorkloadProtocol {
		return errors.New("the server shows no SVID from a Workload API: check hub.address, the hub's spiffe.socket and the hub's log")
	}
	id, err := s.verify(state.PeerCertificates)
	if err == nil && id != hubID {
		return fmt.Errorf("%w: the server is %s, but hub.spiffeID is %s", identity.ErrUntrusted, id, hubID)
	}

	return err
}

// Trusts reports whether the Workload API has given the bundle for the trust domain of an ID.
func (s *Source) Trusts(spiffeID string) bool {
	id, err := spiffeid.FromString(spiffeID)
	s.mu.Lock()
	defer s.mu.Unlock()

	return err == nil && s.bundles.Has(id.TrustDomain())
}

func (s *Source) verify(chain []*x509.Certificate) (string, error) {
	s.mu.Lock()
	bundles := s.bundles
	s.mu.Unlock()
	id, _, err := x509svid.Verify(chain, bundles)
	switch {
	case err == nil:
		return id.String(), nil
	case !id.IsZero() && !bundles.Has(id.TrustDomain()):
		return "", fmt.Errorf("%w: the Workload API gives no bundle for the trust domain of %s: federate with %s",
			identity.ErrUntrusted, id, id.TrustDomain())
	}

	return "", fmt.Errorf("%w: %w", identity.ErrUntrusted, err)
}

func (s *Source) certificate() (*tls.Certificate, error) {
	if !s.Valid() {
		return nil, errors.New(s.Trouble())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	cert := &tls.Certificate{PrivateKey: s.svid.PrivateKey, Leaf: s.svid.Certificates[0]}
	for _, c := range s.svid.Certificates {
		cert.Certificate = append(cert.Certificate, c.Raw)
	}

	return cert, nil
}
