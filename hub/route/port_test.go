package route_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/waterwheel-io/waterwheel/hub/route"
)

func listen(t *testing.T) net.Listener {
	t.Helper()
	lis, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { lis.Close() })
	return lis
}

// answer says its name to each line, until the listener is closed.
func answer(lis net.Listener, name string) string {
	go func() {
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			go func() {
				defer conn.Close()
				for lines := bufio.NewScanner(conn); lines.Scan(); {
					fmt.Fprintln(conn, name)
				}
			}()
		}
	}()
	return lis.Addr().String()
}

func newPort(t *testing.T) *route.Port {
	t.Helper()
	p := route.New(listen(t))
	go p.Run(t.Context())
	return p
}

func dial(t *testing.T, p *route.Port) net.Conn {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", p.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func reaches(t *testing.T, conn net.Conn, want string) {
	t.Helper()
	fmt.Fprintln(conn, "who?")
	if got, err := bufio.NewReader(conn).ReadString('\n'); got != want+"\n" {
		t.Fatalf("reached %q (%v), want %s", got, err, want)
	}
}

func ends(t *testing.T, conn net.Conn) {
	t.Helper()
	if rest, _ := io.ReadAll(conn); len(rest) > 0 {
		t.Fatalf("read %q", rest)
	}
}

func TestConnectionsFollowTheLeader(t *testing.T) {
	p := newPort(t)
	early := dial(t, p)
	first := answer(listen(t), "first")
	p.Forward("a", first)
	reaches(t, early, "first")
	p.Forward("a", first)
	reaches(t, early, "first")

	local := p.Local()
	answer(local, "local")
	ends(t, early)
	own := dial(t, p)
	reaches(t, own, "local")

	local.Close()
	between := dial(t, p)
	p.Forward("b", answer(listen(t), "second"))
	reaches(t, between, "second")
	ends(t, own)

	p.Refuse()
	ends(t, between)
	ends(t, dial(t, p))
}

func TestAConnectionForADeadLeaderWaitsForTheNext(t *testing.T) {
	p, dead := newPort(t), listen(t)
	next := answer(listen(t), "next")
	dead.Close()
	p.Forward("a", dead.Addr().String())
	conn := dial(t, p)
	p.Forward("b", next)
	reaches(t, conn, "next")
}
