package route

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"
)

const (
	maxWaiting = 4096             // connections that have no leader yet; more are closed
	waitLimit  = 10 * time.Second // for a leader
	dialLimit  = time.Second
	retryAfter = 200 * time.Millisecond
	// grace is how long this process may finish calls after it has stopped leading.
	grace = 2 * time.Second
)

// Port is one listening port. Connections wait until Local, Forward or Refuse is called. It is safe for concurrent use.
type Port struct {
	lis     net.Listener
	waiting chan struct{}

	mu    sync.Mutex
	route *route
}

// route is one destination of connections.
type route struct {
	name     string
	replaced context.Context // ends when no more connections take it
	replace  context.CancelFunc
	// take reports whether the connection is now the route's to close.
	take func(replaced context.Context, conn net.Conn) bool
}

// New routes the connections of a listener, once Run is called.
func New(lis net.Listener) *Port {
	p := &Port{lis: lis, waiting: make(chan struct{}, maxWaiting)}
	p.Hold()
	return p
}

// Addr is where the port listens.
func (p *Port) Addr() net.Addr { return p.lis.Addr() }

// set replaces the route, unless it has this name already. An empty name is always a new route.
func (p *Port) set(name string, take func(context.Context, net.Conn) bool) *route {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.route != nil {
		if name != "" && p.route.name == name {
			return p.route
		}
		p.route.replace()
	}
	p.route = &route{name: name, take: take}
	p.route.replaced, p.route.replace = context.WithCancel(context.Background())
	return p.route
}

func (p *Port) current() *route {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.route
}

// Hold makes new connections wait for the next route.
func (p *Port) Hold() { p.set("hold", func(context.Context, net.Conn) bool { return false }) }

// Refuse closes new connections.
func (p *Port) Refuse() {
	p.set("refuse", func(_ context.Context, conn net.Conn) bool {
		_ = conn.Close()
		return true
	})
}

// Forward joins new connections to an address, and ends them with the route. leader tells two leaders at one address apart.
func (p *Port) Forward(leader, address string) {
	p.set("forward "+leader, func(replaced context.Context, conn net.Conn) bool {
		far, err := (&net.Dialer{Timeout: dialLimit}).DialContext(replaced, "tcp", address)
		if err != nil {
			return false
		}
		go join(replaced, conn, far)
		return true
	})
}

// join copies both ways until one side ends. TLS has no use for half a connection.
func join(ctx context.Context, a, b net.Conn) {
	end := func() { _, _ = a.Close(), b.Close() }
	defer context.AfterFunc(ctx, end)()
	pass := func(to, from net.Conn) {
		defer end()
		_, _ = io.Copy(struct{ io.Writer }{to}, struct{ io.Reader }{from}) // hides splice, which holds a pipe for each idle connection
	}
	go pass(a, b)
	pass(b, a)
}

// Run accepts connections until ctx ends, and then closes the port.
func (p *Port) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { _ = p.lis.Close() })()
	defer p.Refuse()
	for {
		conn, err := p.lis.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil { // such as too many open files
			time.Sleep(retryAfter)
			continue
		}
		select {
		case p.waiting <- struct{}{}:
			go p.deliver(conn)
		default:
			_ = conn.Close()
		}
	}
}

func (p *Port) deliver(conn net.Conn) {
	defer func() { <-p.waiting }()
	late := time.NewTimer(waitLimit)
	defer late.Stop()
	for r := p.current(); !r.take(r.replaced, conn); r = p.current() {
		replaced := r.replaced.Done()
		if r.replaced.Err() != nil && r == p.current() { // a closed listener, and no route after it yet
			replaced = nil
		}
		select {
		case <-replaced:
		case <-time.After(retryAfter):
		case <-late.C:
			_ = conn.Close()
			return
		}
	}
}
