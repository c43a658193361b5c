package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// How long a hub may take.
const (
	dialLimit   = 3 * time.Second
	answerLimit = 15 * time.Second
)

// maxAnswer bounds one answer in bytes: a page of the largest jobs.
const maxAnswer = 256 << 20

// hub is the API of one hub as one context calls it.
type hub struct {
	jobs     adminv1connect.JobServiceClient
	actions  adminv1connect.JobActionServiceClient
	changes  adminv1connect.StateChangeServiceClient
	seeks    adminv1connect.SeekServiceClient
	findings adminv1connect.FindingServiceClient
	requests adminv1connect.RequestServiceClient
	previews adminv1connect.PreviewServiceClient
	history  adminv1connect.HistoryServiceClient
	graphs   adminv1connect.GraphServiceClient
	deleted  adminv1connect.DeletedJobServiceClient
	roles    adminv1connect.RoleServiceClient
	secrets  adminv1connect.SecretServiceClient
	uploads  adminv1connect.UploadServiceClient
	rollouts adminv1connect.RolloutServiceClient
	checks   adminv1connect.RehearsalServiceClient
	uploader *http.Client // for the PUT of a jar; nil: there is no way for it
	jarFiles []*jarFile   // that the command's manifests name
	removals adminv1connect.TenantRemovalServiceClient
	watches  adminv1connect.FleetServiceClient // its calls may take any time; nil: commands poll
	clusters adminv1connect.ClusterServiceClient
	tenants  adminv1connect.TenantServiceClient
	tenancy  adminv1connect.TenancyServiceClient
	audit    adminv1connect.AuditServiceClient
	webhooks adminv1connect.WebhookServiceClient
	admins   adminv1connect.AdminServiceClient
	access   adminv1connect.AccessServiceClient
	roots    adminv1connect.RootServiceClient
	recovery adminv1connect.RecoveryServiceClient
	backups  adminv1connect.RecoveryServiceClient // its calls may take any time
	inspect  adminv1connect.InspectServiceClient  // the same
	tries    adminv1connect.TryServiceClient      // the same

	discoveries adminv1connect.DiscoverServiceClient // the same
	applied     *applyReport                         // nil: nobody asks for it
	name        string                               // of the context
	server      string
	keysFile    string // has the known sealing keys; empty: none are remembered
	tenant      string
	warning     *hubWarning
	knock       func(context.Context) error // connects, says nothing, and tells why that failed
}

// dial prepares to call the hub of a context. Nothing is connected before the first call.
func dial(cfg *Config, c Context, now time.Time) (*hub, error) {
	if _, _, err := net.SplitHostPort(c.Hub); err != nil {
		return nil, usagef("context %q: hub %q must be host:port", c.Name, c.Hub)
	}
	proof, err := c.credentials(cfg, now)
	if err != nil {
		return nil, err
	}
	h := connectTo(c, proof)
	h.keysFile = cfg.file(knownKeysFile)
	return h, nil
}

func connectTo(c Context, proof credentials) *hub {
	config := proof.tls
	transport := &hubWarning{next: withBearer{host: c.Hub, bearer: proof.bearer, next: &http.Transport{
		DialContext:           (&net.Dialer{Timeout: dialLimit}).DialContext,
		TLSClientConfig:       config,
		TLSHandshakeTimeout:   dialLimit,
		ResponseHeaderTimeout: answerLimit,
		ForceAttemptHTTP2:     true,
		Proxy:                 http.ProxyFromEnvironment,
	}}}
	client := connect.NewClient(connecthttp.NewTransport(
		&http.Client{Transport: retrying{transport}, Timeout: answerLimit}, "https://"+c.Hub, connecthttp.WithReadMaxBytes(maxAnswer)), writes)
	h := newHub(client)
	patient := connect.NewClient(connecthttp.NewTransport(
		&http.Client{Transport: transport}, "https://"+c.Hub, connecthttp.WithReadMaxBytes(maxAnswer)))
	h.backups, h.inspect = adminv1connect.NewRecoveryServiceClient(patient), adminv1connect.NewInspectServiceClient(patient)
	h.watches, h.tries = adminv1connect.NewFleetServiceClient(patient), adminv1connect.NewTryServiceClient(patient)
	h.discoveries = adminv1connect.NewDiscoverServiceClient(patient)
	h.name, h.server, h.tenant = c.Name, c.Hub, orDefault(c.Tenant)
	h.warning, h.uploader = transport, newUploader(c, proof)
	h.knock = func(ctx context.Context) error { return knock(ctx, c.Hub, config) }
	return h
}

// newUploader speaks HTTP/1.1, since the hub keeps the windows of HTTP/2 small.
func newUploader(c Context, proof credentials) *http.Client {
	config := proof.tls.Clone()
	config.NextProtos = slices.DeleteFunc(slices.Clone(config.NextProtos), func(name string) bool { return name == "h2" })
	return &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: withBearer{host: c.Hub, bearer: proof.bearer, next: &http.Transport{
			DialContext: (&net.Dialer{Timeout: dialLimit}).DialContext, Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true,
			TLSClientConfig: config, TLSHandshakeTimeout: dialLimit, ExpectContinueTimeout: dialLimit, ResponseHeaderTimeout: time.Minute,
		}},
	}
}

// knock connects and waits for the first byte, which a server of HTTP/2 sends unasked.
func knock(ctx context.Context, address string, config *tls.Config) error {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	if err := conn.SetReadDeadline(deadline); err != nil {
		return err
	}
	_, err = conn.Read(make([]byte, 1))
	return err
}

func newHub(client *connect.Client) *hub {
	return &hub{
		tries: adminv1connect.NewTryServiceClient(client),

		discoveries: adminv1connect.NewDiscoverServiceClient(client),
		jobs:        adminv1connect.NewJobServiceClient(client),
		actions:     adminv1connect.NewJobActionServiceClient(client),
		changes:     adminv1connect.NewStateChangeServiceClient(client),
		seeks:       adminv1connect.NewSeekServiceClient(client),
		findings:    adminv1connect.NewFindingServiceClient(client),
		requests:    adminv1connect.NewRequestServiceClient(client),
		previews:    adminv1connect.NewPreviewServiceClient(client),
		history:     adminv1connect.NewHistoryServiceClient(client),
		graphs:      adminv1connect.NewGraphServiceClient(client),
		deleted:     adminv1connect.NewDeletedJobServiceClient(client),
		roles:       adminv1connect.NewRoleServiceClient(client),
		secrets:     adminv1connect.NewSecretServiceClient(client),
		uploads:     adminv1connect.NewUploadServiceClient(client),
		rollouts:    adminv1connect.NewRolloutServiceClient(client),
		checks:      adminv1connect.NewRehearsalServiceClient(client),
		removals:    adminv1connect.NewTenantRemovalServiceClient(client),
		clusters:    adminv1connect.NewClusterServiceClient(client),
		tenants:     adminv1connect.NewTenantServiceClient(client),
		tenancy:     adminv1connect.NewTenancyServiceClient(client),
		audit:       adminv1connect.NewAuditServiceClient(client),
		webhooks:    adminv1connect.NewWebhookServiceClient(client),
		admins:      adminv1connect.NewAdminServiceClient(client),
		access:      adminv1connect.NewAccessServiceClient(client),
		roots:       adminv1connect.NewRootServiceClient(client),
		recovery:    adminv1connect.NewRecoveryServiceClient(client),
		backups:     adminv1connect.NewRecoveryServiceClient(client),
		inspect:     adminv1connect.NewInspectServiceClient(client),
		tenant:      flink.DefaultTenant,
	}
}

// source reads the files of a context, or what stands in their place.
func (c Context) source(cfg *Config) (identity.Source, error) {
	if !c.complete() {
		return nil, usagef("context %q: set token or tokenFile; or certFile, keyFile and caFile; or certData, keyData and caData (waterwheel config set-context)", c.Name)
	}
	certPEM, err := cfg.text(c.CertFile, c.CertData)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the certificate: %w", c.Name, err)
	}
	keyPEM, err := cfg.text(c.KeyFile, c.KeyData)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the key: %w", c.Name, err)
	}
	cert, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the certificate: %w", c.Name, err)
	}
	if cert.Leaf, err = x509.ParseCertificate(cert.Certificate[0]); err != nil {
		return nil, fmt.Errorf("context %q: reading the certificate: %w", c.Name, err)
	}
	pem, err := cfg.text(c.CAFile, c.CAData)
	if err != nil {
		return nil, fmt.Errorf("context %q: reading the hub's roots: %w", c.Name, err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("context %q: reading the hub's roots: %w", c.Name, errors.New("no certificate in PEM form"))
	}
	return identity.NewStaticSource(&cert, roots), nil
}
