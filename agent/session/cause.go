package session

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"unicode"

	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// reasonUntrusted is ours: the agent refused the certificate of the server.
const reasonUntrusted = "UNTRUSTED"

// trustRecorder notes whether the agent refused the server's certificate. gRPC passes on only the text of that error.
type trustRecorder struct {
	credentials.TransportCredentials
	refused *atomic.Bool
}

// ClientHandshake implements credentials.TransportCredentials.
func (r trustRecorder) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := r.TransportCredentials.ClientHandshake(ctx, authority, raw)
	r.refused.Store(errors.Is(err, identity.ErrUntrusted))

	return conn, info, err
}

// Clone implements credentials.TransportCredentials.
func (r trustRecorder) Clone() credentials.TransportCredentials {
	return trustRecorder{r.TransportCredentials.Clone(), r.refused}
}

// isSameCause reports whether two errors differ only in their numbers, such as ports and times.
func isSameCause(a, b string) bool {
	dropDigit := func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}

		return r
	}

	return strings.Map(dropDigit, a) == strings.Map(dropDigit, b)
}
