package workload_test

import (
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
	"github.com/waterwheel-io/waterwheel/internal/workload"
	"github.com/waterwheel-io/waterwheel/internal/workload/workloadtest"
)

const hubID = "spiffe://vendor.test/hub"

func fetch(t *testing.T, api *workloadtest.Server, id string) *workload.Source {
	t.Helper()
	s := workload.New(workload.Config{Socket: api.Socket(), ID: id}, slog.New(slog.DiscardHandler))
	s.Fetch(t.Context())

	return s
}

// shake returns the connection as the server sees it, and the errors of both ends.
func shake(t *testing.T, server, client *tls.Config) (*tls.ConnectionState, error) {
	t.Helper()
	lis, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	dialled := make(chan error, 1)
	go func() {
		conn, err := (&tls.Dialer{Config: client}).DialContext(t.Context(), "tcp", lis.Addr().String())
		if err == nil {
			defer conn.Close()
		}
		dialled <- err
	}()
	raw, err := lis.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	conn := tls.Server(raw, server)
	err = conn.HandshakeContext(t.Context())

	return new(conn.ConnectionState()), errors.Join(err, <-dialled)
}

func TestWhoIsLetIn(t *testing.T) {
	vendor, customer, stranger := workloadtest.New(t, "vendor.test"), workloadtest.New(t, "customer.test"), workloadtest.New(t, "stranger.test")
	namesake := workloadtest.New(t, "customer.test")
	vendor.Register(hubID)
	vendor.Register("spiffe://vendor.test/admin/jo")
	vendor.Trust(customer)
	for _, api := range []*workloadtest.Server{customer, namesake} {
		api.Register("spiffe://customer.test/agent")
		api.Trust(vendor)
	}
	customer.Register("spiffe://vendor.test/agent") // not its trust domain
	stranger.Register("spiffe://stranger.test/agent")
	stranger.Trust(vendor)
	alone := workloadtest.New(t, "alone.test")
	alone.Register("spiffe://alone.test/agent")

	authority := identitytest.New(t, "vendor.test")
	own := identity.ServerTLS(identity.Server{
		Source: authority.Source(authority.Hub(time.Hour)), TrustDomain: "vendor.test", Check: func(identity.Peer) error { return nil },
	})
	server := fetch(t, vendor, hubID).Beside(own)
	unmarked := fetch(t, vendor, "spiffe://vendor.test/admin/jo").Client(hubID)
	unmarked.NextProtos, unmarked.VerifyConnection = []string{"h2"}, func(tls.ConnectionState) error { return nil }
	for name, c := range map[string]struct {
		client *tls.Config
		want   string
	}{
		"a federated domain":           {fetch(t, customer, "").Client(hubID), ""},
		"an ID like an admin's":        {fetch(t, vendor, "spiffe://vendor.test/admin/jo").Client(hubID), ""},
		"that ID without the protocol": {unmarked, "unknown authority"},
		"no bundle at the hub":         {fetch(t, stranger, "").Client(hubID), "federate with stranger.test"},
		"no bundle at the agent":       {fetch(t, alone, "").Client(hubID), "federate with vendor.test"},
		"another issuer of that name":  {fetch(t, namesake, "").Client(hubID), "unknown authority"},
		"an ID of another domain":      {fetch(t, customer, "spiffe://vendor.test/agent").Client(hubID), "unknown authority"},
		"another hub is expected":      {fetch(t, customer, "").Client(hubID + "2"), "but hub.spiffeID is"},
	} {
		state, err := shake(t, server, c.client)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if err != nil {
			continue
		}
		if _, ok := identity.WorkloadOf(state); !ok {
			t.Errorf("%s: no workload at the other end", name)
		}
		if p, err := identity.PeerOf(state); !errors.Is(err, identity.ErrAnonymous) {
			t.Errorf("%s: has the role of %s", name, p.ID)
		}
	}

	ours := identity.ClientTLS(identity.Client{Source: authority.Source(authority.Cluster("c1", time.Hour)), TrustDomain: "vendor.test"})
	state, err := shake(t, server, ours)
	if _, marked := identity.WorkloadOf(state); err != nil || marked {
		t.Errorf("an agent of the hub's own authority: %v, taken for a workload: %v", err, marked)
	}
	if _, err := shake(t, own, fetch(t, customer, "").Client(hubID)); err == nil || !strings.Contains(err.Error(), "the hub's spiffe.socket") {
		t.Errorf("at a hub without a Workload API: %v", err)
	}
}

func TestTroubleSaysWhatToDo(t *testing.T) {
	api := workloadtest.New(t, "vendor.test")
	says := func(s *workload.Source, valid bool, want string) {
		t.Helper()
		if got := s.Trouble(); s.Valid() != valid || !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("valid %v, %q; want %v, %q", s.Valid(), got, valid, want)
		}
	}
	says(fetch(t, api, ""), false, "has no SVID for this process (no identity issued): register it")
	api.Register(hubID)
	says(fetch(t, api, hubID+"2"), false, "only for "+hubID)
	good := fetch(t, api, "")
	says(good, true, "")
	api.Unregister()
	good.Fetch(t.Context())
	says(good, false, "has no SVID for this process")
	api.Register(hubID)
	good.Fetch(t.Context())
	says(good, true, "")
	api.RenewFor(15 * time.Minute) // of 75
	says(fetch(t, api, ""), true, "has not renewed it")
	api.RenewFor(-time.Minute)
	says(fetch(t, api, ""), false, "has sent no new one")
	api.Stop()
	says(fetch(t, api, ""), false, api.Socket()+" does not answer (no such file or directory): check spiffe.socket")
	good.Fetch(t.Context())
	says(good, true, "The last SVID is valid until")
}

func TestValidate(t *testing.T) {
	const socket = "unix:///run/api.sock"
	for cfg, want := range map[workload.Config]string{
		{}:                                  "",
		{Socket: socket, ID: hubID}:         "",
		{ID: hubID}:                         "spiffe.socket: is required",
		{Socket: "/run/api.sock"}:           `spiffe.socket: "/run/api.sock": must be unix://`,
		{Socket: "tcp://127.0.0.1:1"}:       "must be unix://",
		{Socket: socket, ID: "agent"}:       `spiffe.id: "agent": must be a SPIFFE ID`,
		{Socket: socket, ID: "spiffe://td"}: "has no path",
		{Socket: socket, ID: hubID + strings.Repeat("x", 2048)}: "at most 2048",
	} {
		if err := cfg.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.80v: got %v, want %q", cfg, err, want)
		}
	}
}
