package identity

import (
	"crypto/tls"
	"fmt"

	"github.com/spiffe/go-spiffe/v2/spiffeid"
)

// WorkloadProtocol is the ALPN name of HTTP/2 between two ends whose SVIDs come from a Workload API. It tells such a connection
// from one under the hub's own authority, whatever the two SPIFFE IDs look like.
const WorkloadProtocol = "waterwheel-workload"

// maxWorkloadID is the length in bytes that the SPIFFE standard requires every implementation to take.
const maxWorkloadID = 2048

// CheckWorkloadID refuses a text that is not the SPIFFE ID of a workload.
func CheckWorkloadID(text string) error {
	if len(text) > maxWorkloadID {
		return workloadIDError(fmt.Sprintf("has %d bytes: must be a SPIFFE ID of at most %d", len(text), maxWorkloadID))
	}
	why := "it has no path"
	id, err := spiffeid.FromString(text)
	if err != nil {
		why = err.Error()
	} else if id.Path() != "" {
		return nil
	}

	return workloadIDError(fmt.Sprintf("%q: must be a SPIFFE ID such as spiffe://example.org/waterwheel/agent (%s)", text, why))
}

// workloadIDError is an ErrID in its own words.
type workloadIDError string

// Error implements error.
func (e workloadIDError) Error() string { return string(e) }

// Unwrap makes it an ErrID.
func (workloadIDError) Unwrap() error { return ErrID }

// WorkloadOf is the SPIFFE ID at the other end of an established connection of WorkloadProtocol; false for any other connection.
func WorkloadOf(state *tls.ConnectionState) (string, bool) {
	if state.NegotiatedProtocol != WorkloadProtocol || len(state.PeerCertificates) == 0 || len(state.PeerCertificates[0].URIs) != 1 {
		return "", false
	}

	return state.PeerCertificates[0].URIs[0].String(), true
}

// WorkloadTLS is what both ends of a connection of WorkloadProtocol begin with. The caller adds the certificate and the checks.
func WorkloadTLS() *tls.Config { return base([]string{WorkloadProtocol, "h2"}) }
