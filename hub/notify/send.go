package notify

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Limits of one attempt.
const (
	attemptLimit   = 10 * time.Second
	dialLimit      = 3 * time.Second // for each address of a name
	maxHeaderBytes = 64 << 10
)

// finalStatuses refuse the event itself, or say that the receiver is gone. A retry would only delay the next one.
var finalStatuses = []int{http.StatusBadRequest, http.StatusGone, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity}

// Network is how the hub reaches receivers. A nil func is that of the system.
type Network struct {
	Lookup func(ctx context.Context, host string) ([]netip.Addr, error)
	Dial   func(ctx context.Context, address string) (net.Conn, error)
}

// sender makes single attempts.
type sender struct {
	Network
	policy policy
	roots  *x509.CertPool // nil: the system's
	key    Key
	hub    string // trust domain
}

func newSender(cfg Config, network Network, key Key, hub string) (*sender, error) {
	p, err := cfg.policy()
	if err != nil {
		return nil, err
	}
	s := &sender{Network: network, policy: p, key: key, hub: hub}
	if s.Lookup == nil {
		s.Lookup = func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		}
	}
	if s.Dial == nil {
		s.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			return (&net.Dialer{Timeout: dialLimit}).DialContext(ctx, "tcp", address)
		}
	}
	if cfg.CAFile == "" {
		return s, nil
	}
	text, err := os.ReadFile(cfg.CAFile)
	if err != nil {
		return nil, fmt.Errorf("webhooks.caFile: %w", err)
	}
	if s.roots, err = x509.SystemCertPool(); err != nil {
		s.roots = x509.NewCertPool()
	}
	if !s.roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("webhooks.caFile: %q: must have certificates in PEM form", cfg.CAFile)
	}

	return s, nil
}

type attempt struct {
	store.Delivery
	final      bool          // a retry cannot help
	retryAfter time.Duration // as the receiver asks; 0: it does not
}

func (s *sender) send(ctx context.Context, w store.Webhook, e store.Event) attempt {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	a := attempt{At: time.Now().UTC(), EventID: e.ID, EventType: e.Type}
	status, header, err := s.post(ctx, w, e)
	if err != nil {
		a.Result = err.Error()

		return a
	}
	a.Result = strings.TrimSpace(fmt.Sprintf("%d %s", status, http.StatusText(status)))
	a.Delivered, a.final = status/100 == 2, slices.Contains(finalStatuses, status)
	if status == http.StatusGone {
		a.Result += ": the receiver wants no more events, so delete the webhook"
	}
	if !a.Delivered {
		a.retryAfter = retryAfter(header.Get("Retry-After"), time.Now())
	}
	if status/100 == 3 {
		a.Result += ": the hub follows no redirect"
	}

	return a
}

// retryAfter reads seconds or a date. An event waits no longer than it is kept.
func retryAfter(text string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, giveUpAfter)
	}
	at, _ := http.ParseTime(text) // the zero time is long ago

	return min(max(at.Sub(now), 0), giveUpAfter)
}

// post returns errors that a tenant may read.
func (s *sender) post(ctx context.Context, w store.Webhook, e store.Event) (status int, _ http.Header, _ error) {
	url, err := s.key.unseal(w)
	if err != nil {
		return 0, nil, errors.New("the hub's keys cannot decrypt its URL: delete the webhook and create it again")
	}
	o, err := parseURL(url)
	if err != nil {
		return 0, nil, err
	}
	addresses, err := s.policy.addresses(ctx, o, s.Lookup)
	if err != nil {
		return 0, nil, err
	}
	body, contentType, err := encode(w, e, s.hub)
	if err != nil {
		return 0, nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, errors.New("its URL is not valid")
	}
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("User-Agent", "waterwheel-hub")
	req.Header.Set("Webhook-Id", e.ID)
	req.Header.Set("Webhook-Timestamp", timestamp)
	req.Header.Set("Webhook-Signature", signature(s.key.secret(w), e.ID, timestamp, body))
	resp, err := s.transport(ctx, addresses, o.port).RoundTrip(req)
	if err != nil {
		return 0, nil, errors.New(s.whyFailed(ctx, err))
	}
	_ = resp.Body.Close() // its text does not count

	return resp.StatusCode, resp.Header, nil
}

// transport connects to the addresses that were checked, so a second answer of the DNS changes nothing. It follows no redirect.
func (s *sender) transport(ctx context.Context, addresses []netip.Addr, port string) *http.Transport {
	return &http.Transport{
		Proxy: http.ProxyURL(s.policy.proxy), TLSClientConfig: &tls.Config{RootCAs: s.roots, MinVersion: tls.VersionTLS12},
		TLSHandshakeTimeout: attemptLimit, DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: maxHeaderBytes,
		DialContext: func(_ context.Context, _, address string) (conn net.Conn, err error) {
			if s.policy.proxy != nil {
				conn, err = s.Dial(ctx, address)
			} else {
				conn, err = s.dialAny(ctx, addresses, port)
			}
			if err != nil {
				return nil, errNoConnection
			}
			context.AfterFunc(ctx, func() { _ = conn.Close() }) // the transport would go on with a handshake

			return conn, nil
		},
	}
}

var errNoConnection = errors.New("the hub cannot connect to it")

func (s *sender) dialAny(ctx context.Context, addresses []netip.Addr, port string) (net.Conn, error) {
	for _, ip := range addresses {
		if conn, err := s.Dial(ctx, net.JoinHostPort(ip.Unmap().String(), port)); err == nil {
			return conn, nil
		}
	}

	return nil, errNoConnection
}

// whyFailed does not quote the error, which can have internal addresses or the receiver's words.
func (s *sender) whyFailed(ctx context.Context, err error) string {
	_, unknownRoot := errors.AsType[x509.UnknownAuthorityError](err)
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	switch proxy := s.policy.proxy != nil; {
	case unknownRoot:
		return "the hub does not trust its certificate: an admin of the hub can add the root to webhooks.caFile"
	case unverified:
		return "its certificate has expired, or is not valid for its name"
	case errors.Is(err, errNoConnection) && proxy:
		return "the hub cannot connect to its proxy"
	case errors.Is(err, errNoConnection):
		return errNoConnection.Error()
	case ctx.Err() != nil:
		return "no answer within " + attemptLimit.String()
	case proxy:
		return "the hub's proxy refused the connection, or no valid answer came"
	}

	return "no valid answer: check the URL's scheme and port"
}
