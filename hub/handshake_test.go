package hub

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
	"github.com/waterwheel-io/waterwheel/internal/nettest"
)

// greeting is a handshake that reads two bytes, one by one.
type greeting struct {
	credentials.TransportCredentials
}

func (greeting) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	var b [1]byte
	for range 2 {
		if _, err := c.Read(b[:]); err != nil {
			return nil, nil, err
		}
	}

	return c, nil, nil
}

// caller is the near end of a connection from an address, which sends what it is told to.
type caller struct {
	net.Conn
	through chan error
}

// from is the far end as it looks to the hub.
type from struct {
	net.Conn
	addr string
}

func (f from) RemoteAddr() net.Addr { return &net.UnixAddr{Name: f.addr} }

func come(gate turnstile, addr string, sends ...byte) caller {
	near, far := net.Pipe()
	c := caller{near, make(chan error, 1)}
	go func() {
		_, _, err := gate.ServerHandshake(from{far, addr})
		if err != nil {
			_ = far.Close()
		}
		c.through <- err
	}()
	go func() { _, _ = near.Write(sends) }()

	return c
}

func TestConnectionsThatHaltTakeNoPlaceAndEndWithTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		gate := newTurnstile(ctx, greeting{}, func(net.Addr, error) {})
		began := time.Now()
		halting := make([]caller, 0, 4*cap(gate.places))
		for range 2 * cap(gate.places) {
			halting = append(halting, come(gate, "stranger"), come(gate, "stranger", 1))
		}
		synctest.Wait()
		agent := come(gate, "agent", 1, 2)
		if err := <-agent.through; err != nil {
			t.Errorf("an agent was kept out: %v", err)
		}
		stop()
		for _, h := range halting {
			if err := <-h.through; err == nil || errors.Is(err, errCrowded) {
				t.Errorf("a halting connection at the end: %v", err)
			}
		}
		if took := time.Since(began); took != 0 {
			t.Errorf("it took %s", took)
		}
	})
}

func TestOneAddressDoesNotKeepOthersOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := newTurnstile(t.Context(), greeting{}, func(net.Addr, error) {})
		strangers := make([]caller, 0, 2*maxHandshakes)
		for range cap(strangers) {
			strangers = append(strangers, come(gate, "stranger", 1))
		}
		synctest.Wait()
		if err := <-come(gate, "agent", 1, 2).through; err != nil {
			t.Errorf("an agent was kept out: %v", err)
		}
		time.Sleep(handshakeLimit)
		crowded := 0
		for _, s := range strangers {
			if err := <-s.through; errors.Is(err, errCrowded) {
				crowded++
			}
		}
		if crowded != len(strangers)-maxFromOne {
			t.Errorf("%d of %d were refused", crowded, len(strangers))
		}
		if err := <-come(gate, "stranger", 1, 2).through; err != nil || gate.crowd.all != 0 || len(gate.crowd.from) != 0 {
			t.Errorf("afterwards: %v, %v", err, gate.crowd.from)
		}
	})
}

func TestAFailedHandshakeSaysWhoRefusedWhom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const uid = "0123456789abcdef0123456789abcdef"
		ours, other := identitytest.New(t, "td"), identitytest.New(t, "td")
		server := identity.ServerTLS(identity.Server{Source: ours.Source(ours.Hub(time.Hour)), TrustDomain: "td"})
		port := nettest.Listen(1 << 20)
		defer port.Close()
		for want, agent := range map[string]identity.Source{
			hubNotTrusted: other.Source(nil), agentNotTrusted: ours.Source(other.Cluster(uid, time.Hour)), otherHandshake: nil,
		} {
			go func() {
				conn, err := port.DialContext(t.Context())
				if err != nil {
					t.Error(err)

					return
				}
				defer conn.Close()
				if agent != nil {
					_, _ = tls.Client(conn, identity.ClientTLS(identity.Client{Source: agent, TrustDomain: "td"})).Read(make([]byte, 1))
				}
			}()
			conn, err := port.Accept()
			if err != nil {
				t.Fatal(err)
			}
			if err := tls.Server(conn, server).Handshake(); err == nil || causeOfHandshake(err) != want {
				t.Errorf("%v: want the cause %s", err, want)
			}
			conn.Close()
		}
	})
}
