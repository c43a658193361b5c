package route

import (
	"context"
	"net"
	"time"
)

// Local gives new connections to the listener that it returns. When that is closed or the route is replaced, new connections
// wait, and those that are still open after a moment are ended.
func (p *Port) Local() net.Listener {
	l := &local{addr: p.Addr(), conns: make(chan net.Conn)}
	l.route = p.set("", func(replaced context.Context, conn net.Conn) bool {
		if replaced.Err() != nil {
			return false
		}
		select {
		case l.conns <- conn:
			return true
		case <-replaced.Done():
			return false
		}
	})
	var cut context.CancelFunc
	l.over, cut = context.WithCancel(context.Background())
	context.AfterFunc(l.route.replaced, func() { time.AfterFunc(grace, cut) })
	return l
}

type local struct {
	addr  net.Addr
	route *route
	conns chan net.Conn
	over  context.Context // ends the connections
}

// Accept implements net.Listener.
func (l *local) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return &accepted{Conn: conn, forget: context.AfterFunc(l.over, func() { _ = conn.Close() })}, nil
	case <-l.route.replaced.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *local) Close() error {
	l.route.replace()
	return nil
}

// Addr implements net.Listener.
func (l *local) Addr() net.Addr { return l.addr }

type accepted struct {
	net.Conn
	forget func() bool
}

// Close implements net.Conn.
func (c *accepted) Close() error {
	c.forget()
	return c.Conn.Close()
}
