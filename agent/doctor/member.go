package doctor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

const whatStream = "hub stream"

// Member is what an agent that has joined connects with.
type Member struct {
	Source  identity.Source // its certificate, and the roots that it trusts now
	Retired *x509.CertPool  // earlier roots of its hub
}

// retiredRoot is a hub that is back at a root which this agent no longer trusts.
func retiredRoot() Finding {
	return Finding{
		Fail, whatTLS, "the hub's certificate is from a root that was retired, so this agent refuses it: the hub was restored from a backup older than the rotation",
		"put the output of waterwheel root status --bundle into hub.caFile (hub.ca of the chart), and restart the agent; jobs keep running",
	}
}

// hasValidCertificate reports whether the agent would open its stream with this certificate, and not first ask for a new one.
func (m *Member) hasValidCertificate(now time.Time) bool {
	return m != nil && now.Before(m.Source.Certificate().Leaf.NotAfter)
}

// handshakeAsMember connects once more, with the TLS configuration of the agent's stream. It sends no call.
func (h Hub) handshakeAsMember(ctx context.Context, host, port string, proxy *url.URL, accepted Finding) Finding {
	conn, tcp := h.connect(ctx, host, port, proxy)
	if conn == nil {
		return Finding{Fail, whatTLS, "a second connection failed: " + tcp.Finding, tcp.Remedy}
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, tlsLimit)
	defer cancel()
	config := identity.ClientTLS(identity.Client{Source: h.Member.Source, TrustDomain: h.TrustDomain})
	config.ServerName = host
	client := tls.Client(conn, config)
	if err := client.HandshakeContext(ctx); err != nil {
		return handshake(err, h.Address)
	}
	if err := welcome(ctx, client); err != nil {
		return Finding{
			Fail, whatTLS, "the hub refuses this agent's certificate: " + err.Error(),
			"the hub's log has the cause, after \"handshake refused\". After the retirement of a root the agent gets a new certificate by itself; " +
				"if the cluster was removed or replaced, invite it again",
		}
	}

	return accepted
}

// Stream is what a running agent says of its stream to the hub.
type Stream struct {
	Connected bool
	Error     string // why the last one ended or was not opened
}

// StreamCheck finds what no handshake shows, such as a hub that refuses a copy of an agent. ask is not ok if no agent answers.
func StreamCheck(ask func(context.Context) (s Stream, ok bool)) Check {
	return Check{What: whatStream, Look: func(ctx context.Context) []Finding {
		switch s, ok := ask(ctx); {
		case !ok:
			return []Finding{unknown(whatStream, "no active agent with this configuration answers here")}
		case s.Connected:
			return []Finding{{OK, whatStream, "the running agent is connected", ""}}
		case s.Error == "":
			return []Finding{{Warn, whatStream, "the running agent has not connected yet", ""}}
		default:
			return []Finding{{
				Fail, whatStream, "the running agent is not connected: " + s.Error,
				"repair what failed above, or what the hub says here; the agent tries again by itself, and jobs keep running",
			}}
		}
	}}
}
