package hub

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	// handshakesPerCore bounds how many handshakes are computed at once: more would only make each of them late.
	handshakesPerCore = 4
	// maxHandshakes bounds how many are under way; further connections are closed.
	maxHandshakes = 1024
	// maxFromOne is how many of them may come from one address: it must not keep all others out.
	maxFromOne = maxHandshakes / 2
	// handshakeLimit is how long one may take.
	handshakeLimit = 10 * time.Second
)

var errCrowded = errors.New("too many handshakes at once")

// turnstile lets a bounded number of TLS handshakes through at once. A connection has a place only while its handshake is
// computed, and none while it waits for its other end, so that silent and halting ones keep nobody out.
type turnstile struct {
	credentials.TransportCredentials
	ctx    context.Context // ends what has not come through yet
	places chan struct{}
	crowd  *crowd
	failed func(remote net.Addr, err error)
}

// newTurnstile lets through until ctx ends; it then closes the connections whose handshake is not over, on which a server
// that stops would wait.
func newTurnstile(ctx context.Context, creds credentials.TransportCredentials, failed func(net.Addr, error)) turnstile {
	return turnstile{
		TransportCredentials: creds, failed: failed, ctx: ctx, crowd: &crowd{from: map[string]int{}},
		places: make(chan struct{}, handshakesPerCore*runtime.GOMAXPROCS(0)),
	}
}

// ServerHandshake implements credentials.TransportCredentials.
func (t turnstile) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	defer context.AfterFunc(t.ctx, func() { raw.Close() })()
	source := ca.SourceOf(raw.RemoteAddr())
	if !t.crowd.enter(source) {
		return nil, nil, errCrowded
	}
	defer t.crowd.leave(source)
	if err := raw.SetDeadline(time.Now().Add(handshakeLimit)); err != nil {
		return nil, nil, err
	}
	c := &computed{Conn: raw, places: t.places}
	t.places <- struct{}{}
	conn, info, err := t.TransportCredentials.ServerHandshake(c)
	<-t.places
	c.places = nil
	if err != nil {
		t.failed(raw.RemoteAddr(), err)
	}

	return conn, info, err
}

// The causes of a failed handshake. Who it was is not known: an agent that refuses the hub shows no certificate.
const (
	hubNotTrusted   = "hub_not_trusted"
	agentNotTrusted = "agent_not_trusted"
	otherHandshake  = "other" // also probes of load balancers
)

func causeOfHandshake(err error) string {
	if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" { // how crypto/tls reports an alert
		return hubNotTrusted
	}
	if errors.Is(err, identity.ErrUntrusted) {
		return agentNotTrusted
	}

	return otherHandshake
}

// reportHandshakes counts and logs those that fail.
func reportHandshakes(failed *telemetry.Counter, log *slog.Logger) func(net.Addr, error) {
	for _, cause := range []string{hubNotTrusted, agentNotTrusted} {
		failed.Add(0, cause) // so that a rate sees the first one
	}

	return func(remote net.Addr, err error) {
		cause := causeOfHandshake(err)
		failed.Inc(cause)
		attrs := []any{telemetry.KeyAddr, remote.String(), "cause", cause, telemetry.Err(err)}
		if cause != otherHandshake {
			attrs = append(attrs, "remedy", "if this is an agent, run `waterwheel-agent doctor` there")
		}
		log.Info("handshake refused", attrs...)
	}
}

// Clone implements credentials.TransportCredentials; the places are shared.
func (t turnstile) Clone() credentials.TransportCredentials {
	t.TransportCredentials = t.TransportCredentials.Clone()

	return t
}

// computed is a connection whose handshake gives its place away while it waits for the other end.
type computed struct {
	net.Conn
	places chan struct{} // nil once the handshake is over
}

// Read implements net.Conn.
func (c *computed) Read(b []byte) (int, error) {
	if c.places == nil {
		return c.Conn.Read(b)
	}
	<-c.places
	n, err := c.Conn.Read(b)
	c.places <- struct{}{}

	return n, err
}

// crowd counts the handshakes that are under way. Safe for concurrent use.
type crowd struct {
	mu   sync.Mutex // guards what follows
	all  int
	from map[string]int // by address; none is 0
}

func (c *crowd) enter(source string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all >= maxHandshakes || c.from[source] >= maxFromOne {
		return false
	}
	c.all++
	c.from[source]++

	return true
}

func (c *crowd) leave(source string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all--
	if c.from[source]--; c.from[source] == 0 {
		delete(c.from, source)
	}
}
