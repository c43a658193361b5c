//go:build apiserver

package apiserver

import (
	"context"
	"net"
	"testing"
)

func TestAServerThatEndsWhileItStartsIsStartedAgain(t *testing.T) {
	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	chosen := 0
	s, err := Start(t.Context(), Options{Controllers: true, ports: func(ctx context.Context, n int) ([]int, error) {
		ports, err := freePorts(ctx, n)
		if err != nil {
			return nil, err
		}
		switch chosen++; chosen {
		case 1:
			ports[n-1] = taken.Addr().(*net.TCPAddr).Port // the API server's
		case 2:
			ports[0] = 1 << 16 // of etcd, which says something else then
		}
		return ports, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	if chosen < 3 { // more often where somebody takes another of them
		t.Errorf("ports were chosen %d times", chosen)
	}
	if err := s.get(t.Context(), "/api/v1/namespaces/default/serviceaccounts/default"); err != nil {
		t.Errorf("its controllers do not work yet: %v", err)
	}
	if err := s.Stop(); err != nil {
		t.Error(err)
	}
}
