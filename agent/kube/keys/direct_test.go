package keys

import (
	"context"
	"net"
	"net/http"
	"testing"
)

func TestADirectClientFollowsTheAddressAndStillChecksTheName(t *testing.T) {
	host := run + "-rest.team-a.svc"
	own, foreign := server(t, derive(t, master, run), host), server(t, derive(t, master, run+"1"), run+"1-rest.team-a.svc")
	at := map[string]string{host + ":8081": own, "10.0.0.1:8081": own, "[fd00::2]:8081": own, "10.0.0.3:8081": foreign}
	var ip string
	dialed := make(chan string, len(at))
	ring := NewRing(func(context.Context) ([]byte, error) { return master, nil })
	client := ring.DirectHTTPClient(func(ctx context.Context, network, addr string) (net.Conn, error) {
		dialed <- addr
		return (&net.Dialer{}).DialContext(ctx, network, at[addr])
	}, func(string) string { return ip })
	for located, want := range map[string]string{"": host + ":8081", "10.0.0.1": "10.0.0.1:8081", "fd00::2": "[fd00::2]:8081", "10.0.0.3": "10.0.0.3:8081"} {
		ip = located
		req, err := http.NewRequestWithContext(t.Context(), http.MethodHead, "https://"+host+":8081/", nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := client.Do(req)
		if err == nil {
			_ = resp.Body.Close()
		}
		if len(dialed) != 1 || <-dialed != want || (err == nil) != (at[want] == own) {
			t.Errorf("at %q: %v, or %s was not dialed", located, err, want)
		}
	}
}
