package process

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Server is a running program that listens on a port.
type Server struct {
	cmd   *exec.Cmd
	log   string
	began time.Time
	ended chan struct{} // closed when it has ended
}

// Start runs a program until ctx ends. Its output goes to a file, with its end in errors.
func Start(ctx context.Context, log, name string, args ...string) (*Server, error) {
	out, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	defer out.Close()
	s := &Server{cmd: exec.CommandContext(ctx, name, args...), log: log, began: time.Now(), ended: make(chan struct{})}
	s.cmd.Stdout, s.cmd.Stderr = out, out
	s.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := s.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		_ = s.cmd.Wait() // whoever waits for the server reports its log
		close(s.ended)
	}()
	return s, nil
}

// Ready polls until the server answers, and returns how long that took since its start.
func (s *Server) Ready(ctx context.Context, limit time.Duration, answers func() bool) (time.Duration, error) {
	for !answers() {
		select {
		case <-s.ended:
			return 0, fmt.Errorf("%s has ended: %s", s.cmd.Path, s.said())
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		case <-time.After(time.Millisecond):
		}
		if time.Since(s.began) > limit {
			return 0, fmt.Errorf("%s does not answer after %s: %s", s.cmd.Path, limit, s.said())
		}
	}
	return time.Since(s.began), nil
}

// Kill ends the server at once, as a crash does.
func (s *Server) Kill() {
	_ = s.cmd.Process.Kill() // an error: it has ended
	<-s.ended
}

// Stop asks the server to end, and kills it if it takes too long.
func (s *Server) Stop() {
	_ = s.cmd.Process.Signal(syscall.SIGTERM) // an error: it has ended
	select {
	case <-s.ended:
	case <-time.After(20 * time.Second):
		s.Kill()
	}
}

// said is the end of the server's output.
func (s *Server) said() string {
	text, err := os.ReadFile(s.log)
	if err != nil {
		return err.Error()
	}
	return string(bytes.TrimSpace(text[max(0, len(text)-800):]))
}

// Listens tells whether somebody accepts connections at an address.
func Listens(ctx context.Context, addr string) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	conn.Close()
	return true
}

// FreePorts returns addresses on loopback that nobody uses. They are below the ports that the kernel gives to clients, so that
// a server finds its own again after a restart.
func FreePorts(ctx context.Context, n int) ([]string, error) {
	var free []string
	for range 1000 {
		addr := fmt.Sprintf("127.0.0.1:%d", 20000+rand.IntN(12000))
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
		if err != nil {
			continue
		}
		defer l.Close() // after all are chosen, so that they differ
		if free = append(free, addr); len(free) == n {
			return free, nil
		}
	}
	return nil, fmt.Errorf("only %d of %d ports are free between 20000 and 32000", len(free), n)
}
