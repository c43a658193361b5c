package doctor

import (
	"context"
	"crypto/tls"
	"net"
)

// Workload is how an agent with an SVID from a Workload API knows its hub.
type Workload struct {
	HubID string
	TLS   *tls.Config // shows the SVID and verifies the hub; nil: there is no SVID
}

// look shakes hands as the agent would.
func (w Workload) look(ctx context.Context, conn net.Conn, host string) Finding {
	if w.TLS == nil {
		return unknown(whatTLS, "the SVID and the bundles of the Workload API are needed to check the hub")
	}
	cfg := w.TLS.Clone()
	cfg.ServerName = host
	client := tls.Client(conn, cfg)
	if err := client.HandshakeContext(ctx); err != nil {
		return Finding{Fail, whatTLS, err.Error(), "compare hub.address and hub.spiffeID with the output of waterwheel cluster invite"}
	}
	if err := welcome(ctx, client); err != nil {
		return Finding{Fail, whatTLS, "the hub refuses this agent's SVID: " + err.Error(), "the hub's Workload API needs the bundle of this agent's trust domain"}
	}

	return Finding{OK, whatTLS, "the hub is " + w.HubID + ", and trusts the issuer of this agent's SVID", ""}
}
