package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/http"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	connectLimit = 10 * time.Second
	pingAfter    = 15 * time.Second // of silence; it finds a connection that is dead
	retryAfter   = time.Second
	maxAnswer    = 256 << 20 // bytes
)

// WarningHeader of an answer has sentences for people: the caller's credential expires soon, or something is wrong with the hub.
const WarningHeader = access.WarningHeader

// Config says which hub to call, and as whom. Set Token, or Certificate and Key.
type Config struct {
	// Hub is host:port of the admin API.
	Hub string
	// CA is the hub's root certificates in PEM. Empty: the hub must have a public certificate.
	CA []byte
	// Token is from `waterwheel token create`.
	Token string
	// Certificate and Key are an admin's, in PEM. They need CA.
	Certificate, Key []byte
}

// Client has the services of one hub.
type Client struct {
	Jobs      adminv1connect.JobServiceClient
	Actions   adminv1connect.JobActionServiceClient
	Manifests adminv1connect.ManifestServiceClient
	Fleet     adminv1connect.FleetServiceClient
	Clusters  adminv1connect.ClusterServiceClient
	Tenants   adminv1connect.TenantServiceClient
	// Connect is for the other services, as in adminv1connect.NewAuditServiceClient(c.Connect).
	Connect *connect.Client

	transport *http.Transport
}

// New checks a Config. Nothing is connected before the first call.
func New(cfg Config) (*Client, error) {
	if _, _, err := net.SplitHostPort(cfg.Hub); err != nil || strings.Contains(cfg.Hub, "/") {
		return nil, fmt.Errorf("client: Hub %q must be host:port", cfg.Hub)
	}
	config, err := cfg.tls()
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: connectLimit}).DialContext,
		TLSClientConfig: config, TLSHandshakeTimeout: connectLimit, ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter},
	}
	web := &http.Client{
		Transport:     bearer{transport, strings.TrimSpace(cfg.Token)},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // the token is for this hub alone
	}
	c := connect.NewClient(connecthttp.NewTransport(web, "https://"+cfg.Hub, connecthttp.WithReadMaxBytes(maxAnswer)))

	return &Client{
		Jobs: adminv1connect.NewJobServiceClient(c), Actions: adminv1connect.NewJobActionServiceClient(c),
		Manifests: adminv1connect.NewManifestServiceClient(c), Fleet: adminv1connect.NewFleetServiceClient(c),
		Clusters: adminv1connect.NewClusterServiceClient(c), Tenants: adminv1connect.NewTenantServiceClient(c),
		Connect: c, transport: transport,
	}, nil
}

// Close closes the connections that no call uses.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

// tls checks the hub by its identity if CA is the hub's own root, and otherwise by its host name.
func (cfg Config) tls() (*tls.Config, error) {
	var cert *tls.Certificate
	switch {
	case (cfg.Token == "") == (len(cfg.Certificate)+len(cfg.Key) == 0):
		return nil, errors.New("set either Token, or Certificate and Key")
	case cfg.Token == "":
		pair, err := tls.X509KeyPair(cfg.Certificate, cfg.Key)
		if err != nil {
			return nil, fmt.Errorf("reading Certificate and Key: %w", err)
		}
		cert = &pair
	}
	public := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(cfg.CA) > 0 {
		roots, err := identity.DecodeCertificates(cfg.CA)
		if err != nil {
			return nil, fmt.Errorf("reading CA: %w", err)
		}
		public.RootCAs = identity.Pool(roots...)
		for _, root := range roots {
			if len(root.URIs) == 1 && root.URIs[0].Scheme == "spiffe" {
				return identity.ClientTLS(identity.Client{
					Source: identity.NewStaticSource(cert, public.RootCAs), TrustDomain: root.URIs[0].Host,
					NextProtos: []string{"h2", "http/1.1", access.ExpectsSVID},
				}), nil
			}
		}
	}
	if cert != nil {
		return nil, errors.New("with a Certificate, set CA to the hub's root: the file ca.pem beside it")
	}

	return public, nil
}

type bearer struct {
	next  http.RoundTripper
	token string
}

// RoundTrip implements http.RoundTripper.
func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.token != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token)
	}

	return b.next.RoundTrip(r)
}

// List yields the jobs of all pages. An error is the last thing that it yields.
func (c *Client) List(ctx context.Context, req *adminv1.ListJobsRequest) iter.Seq2[*flinkv1.Job, error] {
	return func(yield func(*flinkv1.Job, error) bool) {
		next := new(adminv1.ListJobsRequest)
		proto.Merge(next, req)
		for {
			resp, err := c.Jobs.ListJobs(ctx, next)
			if err == nil && next.HasFilter() && !resp.HasCounts() {
				err = errors.New("client: the hub is too old to filter jobs")
			}
			if err != nil {
				yield(nil, err)

				return
			}
			for _, j := range resp.GetItems() {
				if !yield(j, nil) {
					return
				}
			}
			if next.SetPageToken(resp.GetNextPageToken()); next.GetPageToken() == "" {
				return
			}
		}
	}
}

// Watch yields the messages of WatchJobs, and connects again with the last token when the stream breaks. It yields each break as
// an error and goes on, unless the loop ends. It ends by itself with ctx, and after an error that will not pass, such as a revoked
// token.
func (c *Client) Watch(ctx context.Context, req *adminv1.WatchJobsRequest) iter.Seq2[*adminv1.WatchJobsResponse, error] {
	return func(yield func(*adminv1.WatchJobsResponse, error) bool) {
		next := new(adminv1.WatchJobsRequest)
		proto.Merge(next, req)
		for {
			err := c.follow(ctx, next, yield)
			if err == nil || ctx.Err() != nil || !yield(nil, err) || !passes(err) {
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(retryAfter):
			}
		}
	}
}

// follow reads one stream, and keeps its newest token in the request. No error: the loop has ended.
func (c *Client) follow(ctx context.Context, req *adminv1.WatchJobsRequest, yield func(*adminv1.WatchJobsResponse, error) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	stream, err := c.Fleet.WatchJobs(ctx, proto.CloneOf(req))
	if err != nil {
		cancel()

		return err
	}
	defer stream.Close()
	defer cancel() // first, so that Close waits for nothing
	for {
		news, err := stream.Receive()
		if err != nil {
			return err
		}
		if news.GetSnapshot() || news.GetToken() != "" {
			req.SetToken(news.GetToken())
		}
		if !yield(news, nil) {
			return nil
		}
	}
}

// passes reports whether a later try can succeed.
func passes(err error) bool {
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	switch connect.CodeOf(err) {
	case connect.CodeInvalidArgument, connect.CodeNotFound, connect.CodePermissionDenied, connect.CodeUnauthenticated, connect.CodeUnimplemented:
		return false
	default:
		return !unverified && !errors.Is(err, identity.ErrUntrusted)
	}
}
