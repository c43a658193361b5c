package rival

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
)

// stampDigits is the length of the time that a value begins with.
const stampDigits = 19

// value is a new one of about 700 bytes, as the hub's orders have.
func value(client string, i int) Value {
	return Value{Client: client, Name: fmt.Sprintf("j%d", i), Data: fmt.Appendf(nil, "%019d%s", time.Now().UnixNano(), filler)}
}

var filler = strings.Repeat("x", 680)

// perConn is how many callers share a connection, as with the hub.
const perConn = 16

// writers is a contest.Writer.
type writers struct {
	conns   []Writer
	clients []string
}

// Writers implements contest.System.
func (s *system) Writers(n int) (contest.Writer, error) { return s.writers(n) }

func (s *system) writers(n int) (*writers, error) {
	w := &writers{clients: s.setup.Clients[:len(s.clients)]}
	for range (n + perConn - 1) / perConn {
		conn, err := s.driver.Writer(s.setup)
		if err != nil {
			w.Close()
			return nil, err
		}
		w.conns = append(w.conns, conn)
	}
	return w, nil
}

// pick is a value of another client for each i, ten for each client.
func (w *writers) pick(i int) Value {
	return value(w.clients[i%len(w.clients)], i/len(w.clients)%10)
}

// Change implements contest.Writer.
func (w *writers) Change(ctx context.Context, caller, i int) error {
	return w.conns[caller%len(w.conns)].Put(ctx, w.pick(i))
}

// Close implements contest.Writer.
func (w *writers) Close() {
	for _, c := range w.conns {
		c.Close()
	}
}
