package doctor

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Hub is the way to the hub. Address, TrustDomain and one of Pin and Roots are required, or Address and Workload.
type Hub struct {
	Address     string // host:port
	TrustDomain string
	Pin         string         // sha256:<hex> of its root
	Roots       *x509.CertPool // nil: by pin
	Workload    *Workload      // nil: the agent has certificates of the hub
	Member      *Member        // nil: it has not joined. Otherwise Pin and Roots do not count
	// The world; nil: the real one.
	Resolve func(ctx context.Context, host string) ([]string, error)
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	Proxy   func(*http.Request) (*url.URL, error)
	Now     func() time.Time
}

// Deadlines of the steps.
const (
	dnsLimit = 5 * time.Second
	tcpLimit = 5 * time.Second
	tlsLimit = 5 * time.Second
)

const (
	whatDNS   = "hub DNS"
	whatTCP   = "hub TCP"
	whatTLS   = "hub TLS"
	whatClock = "clock"
)

// HubCheck looks at the way to the hub: its name, a connection, what answers on it, and by its certificate the clock.
func HubCheck(h Hub) Check {
	if h.Resolve == nil {
		h.Resolve = net.DefaultResolver.LookupHost
	}
	if h.Dial == nil {
		h.Dial = new(net.Dialer).DialContext
	}
	if h.Proxy == nil {
		h.Proxy = http.ProxyFromEnvironment
	}
	if h.Now == nil {
		h.Now = time.Now
	}

	return Check{What: "hub", Limit: dnsLimit + 2*(tcpLimit+tlsLimit), Look: h.look}
}

func (h Hub) look(ctx context.Context) []Finding {
	host, port, err := net.SplitHostPort(h.Address)
	if err != nil {
		return []Finding{{Fail, whatDNS, fmt.Sprintf("hub.address %q is not host:port", h.Address), "copy hub.address from the output of waterwheel cluster invite"}}
	}
	proxy, err := h.Proxy(&http.Request{URL: &url.URL{Scheme: "https", Host: h.Address}})
	if err != nil {
		return []Finding{{Fail, whatTCP, "invalid proxy setting in the environment: " + err.Error(), "correct HTTPS_PROXY"}}
	}
	found := []Finding{h.name(ctx, host, proxy)}
	conn, tcp := h.connect(ctx, host, port, proxy)
	found = append(found, tcp)
	if conn == nil {
		return append(found, unknown(whatTLS, "no connection"), unknown(whatClock, "the hub's certificate is needed to compare"))
	}
	defer conn.Close()
	first, cancel := context.WithTimeout(ctx, tlsLimit)
	defer cancel()
	if h.Workload != nil {
		return append(found, h.Workload.look(first, conn, host))
	}
	// It looks at whatever is shown, and says afterwards what that is worth: nothing is sent over this connection.
	client := tls.Client(conn, &tls.Config{
		ServerName: host, NextProtos: []string{"h2"}, MinVersion: tls.VersionTLS12,
		InsecureSkipVerify: true, //nolint:gosec // judge says what is shown there; nothing is sent
	})
	if err := client.HandshakeContext(first); err != nil {
		return append(found, handshake(err, h.Address), unknown(whatClock, "the hub's certificate is needed to compare"))
	}
	state := client.ConnectionState()
	shown, ours := h.judge(state)
	if !ours {
		return append(found, shown, unknown(whatClock, "the hub's certificate is needed to compare"))
	}
	if err := welcome(first, client); shown.Level == OK && err != nil {
		shown = Finding{
			Fail, whatTLS, "the hub answers, but refuses agents at this port: " + err.Error(),
			"this is the port for admins: copy hub.address from the output of waterwheel cluster invite",
		}
	}
	onTime := clock(state.PeerCertificates[0], h.Now())
	if shown.Level == OK && onTime.Level != Fail && h.Member.hasValidCertificate(h.Now()) {
		shown = h.handshakeAsMember(ctx, host, port, proxy, shown)
	}

	return append(found, shown, onTime)
}

// welcome waits for the first byte, which a server of HTTP/2 sends unasked: in TLS 1.3 it looks at its client's
// certificate, or the lack of one, only after the client's handshake is over. Silence is no refusal.
func welcome(ctx context.Context, client *tls.Conn) error {
	if deadline, ok := ctx.Deadline(); ok {
		if err := client.SetReadDeadline(deadline); err != nil {
			return err
		}
	}
	_, err := client.Read(make([]byte, 1))
	if _, refused := errors.AsType[*net.OpError](err); refused && strings.Contains(err.Error(), "remote error: tls") {
		return err
	}

	return nil
}

func unknown(what, why string) Finding { return Finding{Warn, what, "unknown: " + why, ""} }

func (h Hub) name(ctx context.Context, host string, proxy *url.URL) Finding {
	if net.ParseIP(host) != nil {
		return Finding{OK, whatDNS, host + " is an IP address", ""}
	}
	ctx, cancel := context.WithTimeout(ctx, dnsLimit)
	defer cancel()
	addrs, err := h.Resolve(ctx, host)
	switch {
	case err == nil:
		return Finding{OK, whatDNS, host + " is " + strings.Join(addrs, ", "), ""}
	case proxy != nil:
		return Finding{Warn, whatDNS, fmt.Sprintf("%s does not resolve here (%v); the proxy must resolve it", host, err), ""}
	}

	return Finding{
		Fail, whatDNS, fmt.Sprintf("%s does not resolve: %v", host, err),
		"compare hub.address with the output of waterwheel cluster invite; if it is the same, add the name to this network's DNS",
	}
}

// connect opens a connection to the hub, as the agent would: through a proxy where the environment names one.
func (h Hub) connect(ctx context.Context, host, port string, proxy *url.URL) (net.Conn, Finding) {
	ctx, cancel := context.WithTimeout(ctx, tcpLimit)
	defer cancel()
	began := time.Now()
	to := h.Address
	remedy := fmt.Sprintf("allow TCP from here to %s port %s (firewall, NetworkPolicy, security group), and check that the hub is running", host, port)
	if proxy != nil {
		to = net.JoinHostPort(proxy.Hostname(), cmp.Or(proxy.Port(), "80"))
		remedy = fmt.Sprintf("this is the proxy of HTTPS_PROXY: allow TCP from here to %s (firewall, security group, "+
			"networkPolicy.extraEgress of the chart), and check that the proxy is running", to)
	}
	conn, err := h.Dial(ctx, "tcp", to)
	if dns, ok := errors.AsType[*net.DNSError](err); ok && proxy == nil {
		return nil, unknown(whatTCP, "no IP address for "+dns.Name)
	}
	if err != nil {
		return nil, Finding{Fail, whatTCP, fmt.Sprintf("no connection to %s: %v", to, err), remedy}
	}
	if proxy == nil {
		return conn, Finding{OK, whatTCP, fmt.Sprintf("connected to %s in %s", conn.RemoteAddr(), time.Since(began).Round(time.Millisecond)), ""}
	}
	if err := tunnel(ctx, conn, h.Address, proxy.User); err != nil {
		conn.Close()

		return nil, Finding{
			Fail, whatTCP, fmt.Sprintf("the proxy %s refuses a tunnel to %s: %v", to, h.Address, err),
			fmt.Sprintf("allow CONNECT %s at the proxy, or bypass it with NO_PROXY=%s", h.Address, host),
		}
	}

	return conn, Finding{OK, whatTCP, fmt.Sprintf("tunnel to %s through the proxy %s", h.Address, to), ""}
}

// tunnel asks a proxy for one.
func tunnel(ctx context.Context, conn net.Conn, address string, user *url.Userinfo) error {
	if deadline, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(deadline); err != nil {
			return err
		}
	}
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Host: address}, Host: address, Header: http.Header{}}
	if password, ok := user.Password(); ok || user.Username() != "" {
		req.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}
	if err := req.Write(conn); err != nil {
		return err
	}
	resp, err := http.ReadResponse(bufio.NewReaderSize(conn, 1), req) // nothing comes after it before we speak
	if err != nil {
		return err
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("it answered %s", resp.Status)
	}

	return conn.SetDeadline(time.Time{})
}

// handshake says what it means that there was none.
func handshake(err error, address string) Finding {
	const end = "TLS must reach the hub unchanged"
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return Finding{
			Fail, whatTLS, "the server does not speak TLS: " + err.Error(),
			address + " must be the hub's port for agents, without a proxy that terminates TLS",
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return Finding{
			Fail, whatTLS, "connected, but no answer: a firewall or load balancer accepts the connection and does not forward it",
			"check firewalls, and load balancers without a backend; " + end,
		}
	}

	return Finding{
		Fail, whatTLS, "the TLS handshake was cut off: " + err.Error(),
		"check firewalls and proxies on the way, and that this is the hub's port for agents; " + end,
	}
}
