package emulator

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

func freePort(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	_, port, err := net.SplitHostPort(l.Addr().String())
	check(t, err)
	return port
}

// startProcess returns when a server listens at its port. It ends with the test. Its path begins at the repository's root.
func startProcess(t *testing.T, port string, env []string, program string, args ...string) {
	t.Helper()
	var out bytes.Buffer
	root, err := source.Root(t.Context())
	check(t, err)
	cmd := run.Command(t.Context(), filepath.Join(root, program), args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), env...), &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatalf("%v. `make test-long PART=storage` fetches it", err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // it is killed
		close(ended)
	}()
	t.Cleanup(func() { <-ended })
	for tick, limit := time.Tick(100*time.Millisecond), time.After(2*time.Minute); ; {
		if conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", "127.0.0.1:"+port); err == nil {
			check(t, conn.Close())
			return
		}
		select {
		case <-ended:
			t.Fatalf("%s has ended: %s", program, &out)
		case <-limit:
			t.Fatalf("%s does not listen at port %s", program, port)
		case <-tick:
		}
	}
}
