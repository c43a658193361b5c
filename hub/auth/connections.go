package auth

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// How many connections stay open. The oldest gives way, so nobody can keep a new caller out.
const (
	maxAccountConnections   = 500
	maxAnonymousConnections = 500 // on which no call has shown a valid credential yet
)

// connections are those of the admin port, by the account that used each last.
type connections struct {
	mu        sync.Mutex
	all       map[net.Conn]*connection
	byAccount map[string][]*connection // oldest first; anonymous ones have the empty name
}

type connection struct {
	net.Conn
	host    string // of the peer
	account string
}

type connectionKey struct{}

func connectionIn(ctx context.Context) *connection {
	c, _ := ctx.Value(connectionKey{}).(*connection)

	return c
}

func (cs *connections) opened(ctx context.Context, conn net.Conn) context.Context {
	c := &connection{Conn: conn}
	c.host, _, _ = net.SplitHostPort(conn.RemoteAddr().String())
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.all[conn] = c
	cs.add(c, maxAnonymousConnections)

	return context.WithValue(ctx, connectionKey{}, c)
}

func (cs *connections) changed(conn net.Conn, state http.ConnState) {
	if state != http.StateClosed && state != http.StateHijacked {
		return
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if c := cs.all[conn]; c != nil {
		cs.remove(c)
		delete(cs.all, conn)
	}
}

// usedBy counts the connection of a call for its caller. Those of callers with a role in the hub are not limited.
func (cs *connections) usedBy(ctx context.Context, p access.Principal) {
	c := connectionIn(ctx)
	if c == nil {
		return
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if account := p.Account(); c.account != account && cs.all[c.Conn] != nil {
		cs.remove(c)
		if c.account = account; !p.Holds(access.Viewer, access.Hub) {
			cs.add(c, maxAccountConnections)
		}
	}
}

// add needs mu.
func (cs *connections) add(c *connection, limit int) {
	cs.byAccount[c.account] = append(cs.byAccount[c.account], c)
	if open := cs.byAccount[c.account]; len(open) > limit {
		oldest := oldestOfBusiestHost(open)
		cs.remove(oldest)
		delete(cs.all, oldest.Conn)
		raw := oldest.Conn
		if secure, ok := raw.(*tls.Conn); ok {
			raw = secure.NetConn() // a farewell could wait for the peer
		}
		_ = raw.Close() // its server goroutine reports that
	}
}

// remove needs mu.
func (cs *connections) remove(c *connection) {
	cs.byAccount[c.account] = slices.DeleteFunc(cs.byAccount[c.account], func(o *connection) bool { return o == c })
	if len(cs.byAccount[c.account]) == 0 {
		delete(cs.byAccount, c.account)
	}
}

func oldestOfBusiestHost(open []*connection) *connection {
	counts := map[string]int{}
	for _, c := range open {
		counts[c.host]++
	}

	return slices.MaxFunc(open, func(a, b *connection) int { return counts[a.host] - counts[b.host] })
}
