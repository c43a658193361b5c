package framework

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

var portsTaken sync.Map

// FreeAddress returns host:port for a server of a test. The kernel, `waterwheel dev` and Flink choose from other ranges,
// so the port stays free while the server is down.
func FreeAddress(tb testing.TB, host string) string {
	tb.Helper()
	var last error
	for range 100 {
		port := 10300 + rand.IntN(1700)
		if _, taken := portsTaken.LoadOrStore(port, true); taken {
			continue
		}
		lis, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
		if last = err; err == nil {
			lis.Close()
			return lis.Addr().String()
		}
	}
	tb.Fatalf("no free port on %s: %v", host, last)
	return ""
}
