package rival

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
)

// system is a server of a driver with its clients, as a contest.System.
type system struct {
	driver           Driver
	setup            Setup
	server           *process.Server
	told             contest.Told
	clients          []Client
	large            large
	back             chan error // after Kill: gets the result when all clients have connected again
	stopReconnecting func()
}

func clientName(i int) string { return fmt.Sprintf("c%05d", i) }

func setup(dir, addr string, clients int) (Setup, error) {
	s := Setup{Dir: dir, Addr: addr}
	for i := range clients + 1 { // the last one is that of large
		s.Clients = append(s.Clients, clientName(i))
	}
	var err error
	s.TLS, err = readTLS(dir)
	return s, err
}

// newSystem uses a directory, or makes it.
func newSystem(ctx context.Context, d Driver, dir string, clients int) (*system, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	if err := writeCertificates(dir); err != nil {
		return nil, err
	}
	addr, err := process.FreePorts(ctx, 1)
	if err != nil {
		return nil, err
	}
	s := &system{driver: d, stopReconnecting: func() {}}
	if s.setup, err = setup(dir, addr[0], clients); err != nil {
		return nil, err
	}
	for _, name := range s.setup.Clients[:clients] {
		s.clients = append(s.clients, d.Client(s.setup, name, s.tell))
	}
	s.large.client = d.Client(s.setup, s.setup.Clients[clients], s.tell)
	return s, nil
}

// withSystem calls do with a system that has no data and is not started, and removes it afterwards.
func withSystem(ctx context.Context, d Driver, dir string, clients int, do func(*system) error) error {
	dir = filepath.Join(dir, "fresh")
	defer os.RemoveAll(dir)
	s, err := newSystem(ctx, d, dir, clients)
	if err != nil {
		return err
	}
	defer s.close()
	return do(s)
}

func (s *system) close() {
	s.stopReconnecting()
	for _, c := range append(s.clients, s.large.client) {
		c.Close()
	}
	if s.server != nil {
		s.server.Stop()
	}
}

// tell counts a value that a client was told.
func (s *system) tell(value []byte) {
	if len(value) > stampDigits {
		if at, err := strconv.ParseInt(string(value[:stampDigits]), 10, 64); err == nil {
			s.told.Add(1, time.Since(time.Unix(0, at)))
		}
	}
}

// Start implements contest.System.
func (s *system) Start(ctx context.Context) (err error) {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	s.server, err = process.Start(ctx, filepath.Join(s.setup.Dir, "log"), program, "-serve", s.setup.Addr, "-dir", s.setup.Dir,
		"-clients", fmt.Sprint(len(s.clients)))
	if err != nil {
		return err
	}
	_, err = s.server.Ready(ctx, contest.StartLimit, func() bool { return process.Listens(ctx, s.setup.Addr) })
	return err
}

// Connect implements contest.System.
func (s *system) Connect(ctx context.Context) error {
	if s.back != nil {
		return <-s.back
	}
	const atOnce = 64
	return contest.Each(ctx, atOnce, len(s.clients), func(ctx context.Context, _, i int) error {
		return s.clients[i].Connect(ctx, s.dial)
	})
}

func (s *system) dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", s.setup.Addr)
}

// Kill implements contest.System.
func (s *system) Kill(ctx context.Context) error {
	s.server.Kill()
	ctx, cancel := context.WithTimeout(ctx, contest.StartLimit)
	s.back = make(chan error, 1)
	go func() {
		defer close(s.back)
		s.back <- contest.Parallel(ctx, len(s.clients), func(ctx context.Context, i int) error { return s.reconnect(ctx, s.clients[i]) })
	}()
	s.stopReconnecting = func() {
		cancel()
		<-s.back
	}
	return nil
}

// reconnect tries with the agents' back-off. It dials by itself, because the clients' libraries would retry on their own schedule.
func (s *system) reconnect(ctx context.Context, c Client) (err error) {
	for failures := 0; ; failures++ {
		c.Close()
		if ended := contest.Backoff(ctx, failures); ended != nil {
			return errors.Join(ended, err)
		}
		var conn net.Conn
		if conn, err = s.dial(ctx); err != nil {
			continue
		}
		if err = c.Connect(ctx, func(context.Context) (net.Conn, error) { return conn, nil }); err == nil {
			return nil
		}
		conn.Close()
	}
}

// Clients implements contest.System.
func (s *system) Clients() int { return len(s.clients) }

// Told implements contest.System.
func (s *system) Told() *contest.Told { return &s.told }

// large is a client with many values.
type large struct {
	client Client
	writer Writer
	bytes  atomic.Int64 // of its connection
	dialed time.Time
}

const largeValues = 1000

// Join implements contest.Resumer.
func (s *system) Join(ctx context.Context) (err error) {
	if s.large.writer, err = s.driver.Writer(s.setup); err != nil {
		return err
	}
	for i := range largeValues {
		if err := s.ChangeAway(ctx, i); err != nil {
			return err
		}
	}
	if err := s.large.client.Connect(ctx, s.dial); err != nil {
		return err
	}
	_, err = s.told.Settle(ctx)
	return err
}

// Leave implements contest.Resumer.
func (s *system) Leave(context.Context) error {
	s.large.client.Close()
	return nil
}

// ChangeAway implements contest.Resumer.
func (s *system) ChangeAway(ctx context.Context, i int) error {
	return s.large.writer.Put(ctx, value(s.setup.Clients[len(s.clients)], i%largeValues))
}

// Return implements contest.Resumer.
func (s *system) Return(ctx context.Context, changes int) (took time.Duration, bytes int64, err error) {
	before := s.told.Count()
	s.large.bytes.Store(0)
	err = s.large.client.Connect(ctx, func(ctx context.Context) (net.Conn, error) {
		s.large.dialed = time.Now()
		conn, err := s.dial(ctx)
		return process.Counted{Conn: conn, Bytes: &s.large.bytes}, err
	})
	if err != nil {
		return 0, 0, err
	}
	if err := s.told.Until(ctx, before+int64(changes)); err != nil {
		return 0, 0, err
	}
	took = s.told.Newest().Sub(s.large.dialed)
	time.Sleep(80 * time.Millisecond) // as long as the hub's agent has for its ack
	if s.told.Count() != before+int64(changes) {
		err = errors.New("the client was told more than had changed")
	}
	return took, s.large.bytes.Load(), err
}
