package admin

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"
	"connectrpc.com/grpcreflect/v2"
	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/hub/claims"
	"github.com/waterwheel-io/waterwheel/hub/internal/expiry"
	"github.com/waterwheel-io/waterwheel/hub/jars"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/rehearsals"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/hub/traces"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// MaxRequestBytes bounds a request, a compressed one after decompression.
const MaxRequestBytes = 512 << 10

// Config is what the handlers translate to. Every field is required, unless Jobs replaces it or its comment says what nil means.
// The funcs may be called from many goroutines at once; who is the caller's name for audit records.
type Config struct {
	Store *store.Store
	// Jobs makes all changes of jobs and tenants. If it is set, the funcs that have the name of one of its methods are not used.
	Jobs *jobs.Service
	// Traces follows the changes that people ask for; nil: nothing does.
	Traces *traces.Traces

	// Callers finds out who calls; nil: admins by their certificates, and nobody else.
	Callers     Callers
	Credentials Credentials
	// Access has the roles of people, and the limits of tenants; nil: there are none.
	Access *auth.Service
	Claims *claims.Registry // nil: no job is known to share anything
	// Expiry knows which credentials expire soon, and when tokens were used; nil: callers are told neither.
	Expiry *expiry.Tracker
	// TokenAddress is where callers with a token reach the hub, and the roots (PEM) that they need for it.
	TokenAddress func() (address, roots string)

	// Apply creates or changes a job; result is created, configured or unchanged.
	Apply func(ctx context.Context, who string, want flink.Job, expect *int32) (job store.Job, result string, err error)
	// Notes say of a job that Apply returned for a spec that it moves, or why it does not; nil: there are none.
	Notes func(job store.Job, want flink.Spec) []string
	// Preview says what Apply would do.
	Preview func(ctx context.Context, who string, want flink.Job, expect *int32) (Preview, error)
	// Check has a job's cluster try what Apply would set; notAfter may be zero. An empty id: there is nothing to try.
	Check   func(ctx context.Context, who string, want flink.Job, notAfter time.Time) (id string, err error)
	Delete  func(ctx context.Context, who, tenant, name string, policy flink.DeletePolicy, expect *int32) (store.Job, error)
	Restart func(ctx context.Context, who, tenant, name, from string) (store.Job, error)
	// RestartUnsaved takes no savepoint.
	RestartUnsaved func(ctx context.Context, who, tenant, name string) (store.Job, error)
	// Move has a job go to another cluster.
	Move       func(ctx context.Context, who, tenant, name, to string) (store.Job, error)
	CancelMove func(ctx context.Context, who, tenant, name string) (store.Job, error)
	// Try has another cluster check whether it can take a job over.
	Try   func(ctx context.Context, who, tenant, name, to string) (store.Job, error)
	Fleet Fleet
	// Decisions answers what agents decide about jobs.
	Decisions Decisions
	// Recovery settles what is unclear after a restore; nil: nothing is.
	Recovery Recovery
	// Backup makes a checked copy of the store. The caller closes it.
	Backup func(ctx context.Context) (copied io.ReadSeekCloser, revision store.Revision, err error)
	// TakeSnapshot has a job's agent take a savepoint; notAfter may be zero. The name of the snapshot ends with the id.
	TakeSnapshot func(ctx context.Context, who, tenant, name string, notAfter time.Time) (id string, err error)
	// ExportSnapshot has a job's agent copy a savepoint.
	ExportSnapshot func(ctx context.Context, who, tenant, name, snapshot, to string, notAfter time.Time) (id string, err error)
	// DeleteSnapshots has a job's agent delete snapshots from its storage.
	DeleteSnapshots func(ctx context.Context, who, tenant, name string, snapshots []string) error
	// PruneSnapshots has a job's agent delete its old snapshots.
	PruneSnapshots func(ctx context.Context, who, tenant, name string, p flink.Prune, notAfter time.Time) (id string, err error)

	// CreateTenant makes a tenant, unless there is one of that name.
	CreateTenant func(ctx context.Context, who, name string) (created bool, err error)
	// SetTenantRules replaces the healing rules of a tenant and tells them to the agents of its jobs.
	SetTenantRules func(ctx context.Context, who, name string, rules []flink.HealingRule) (changed bool, jobs int, err error)

	// Invite makes a token for a cluster; replace: also for one whose agent has joined and cannot come back.
	Invite func(ctx context.Context, who, name string, replace bool) (Invitation, error)
	// InviteFor is Invite with the tenants that own the cluster. If it is set, Invite is not used.
	InviteFor func(ctx context.Context, who, name string, replace bool, tenants []string) (Invitation, error)
	// InviteWorkload is InviteFor without a token, for the agent with a SPIFFE ID.
	InviteWorkload func(ctx context.Context, who, name, spiffeID string, replace bool, tenants []string) (Invitation, error)
	Tenancy        Tenancy
	Remove         func(ctx context.Context, who, name string, force bool) error

	// IssueAdmin gives an admin a certificate over the key of a request.
	IssueAdmin func(ctx context.Context, who, name string, csr []byte) (AdminCertificate, error)

	// Roots are those of the hub's authority.
	Roots Roots

	Webhooks Webhooks

	// Jars has the uploaded jars; nil: the hub takes none. It needs Jobs.
	Jars *jars.Spool

	// Rehearsals has clusters prove that they can run jobs; nil: the hub has none.
	Rehearsals *rehearsals.Service

	// Agent is the release that agents should have.
	Agent Release

	// Session is what is known about the session of a cluster.
	Session func(clusterUID string) Session

	// CallAgent asks an agent for logs or a page of Flink.
	CallAgent AgentCaller

	// Now is what a job does; not ok: it is not known. Past is what it did: by minutes, and by ten minutes.
	Now  func(uid string) (f flink.Figures, ok bool)
	Past func(uid string) (hour, day []flink.Figures)

	// Explain says what kind of refusal an error of the funcs above is; nil: RefusalOf.
	Explain func(error) Refusal

	// Started is when the hub began to serve agents. They get some seconds to connect until their jobs warn.
	Started time.Time

	// Stopping is closed when the server shuts down. That ends the watches. nil: they end with their connections.
	Stopping <-chan struct{}

	// Count is told the code of every call, "ok" or as Connect spells it; nil: nobody is.
	Count  func(method, code string)
	Logger *slog.Logger
}

// Invitation is what a new agent needs.
type Invitation struct {
	Cluster     store.Cluster
	Token       string
	ExpiresAt   time.Time
	CAPin       string
	CABundle    string // PEM
	HubAddress  string // host:port
	TrustDomain string
	HubSPIFFEID string // in place of token, roots and trust domain

	AgentImageRepository, AgentImageTag string // empty: the default of the agent's chart
}

// AdminCertificate is what a new admin needs.
type AdminCertificate struct {
	Certificate string // PEM, leaf first
	CABundle    string // PEM
	SPIFFEID    string
	NotAfter    time.Time
	HubAddress  string // host:port
}

// Session is what the hub knows about a cluster beside its row. All but Up and LastSeen may be the last words of a
// session that ended.
type Session struct {
	Up            bool
	LastSeen      time.Time // of the last frame; zero: not since the hub started
	AgentVersion  string
	Pending       int    // rows that the agent has not acked; negative: not known
	Resumes       int    // streams that began with RESUME since the hub started
	Message       string // why it is not in sync; "" when it is
	MemoryTotal   int64
	MemoryUsed    int64
	FlinkVersions []string
	Largest       int64         // bytes of the largest process that fits; 0: not known
	StateRoot     string        // of its state storage
	Tenants       []string      // that its agent serves; none: all
	Policy        *policy.Owner // nil: not known
	Features      uint64        // that its agent offers

	// NoAPIServerSince is set while its agent says that the cluster's API server does not answer. Up is false then.
	NoAPIServerSince time.Time
	OutageHeard      time.Time // when it last said so

	Health *agenthealth.Report // the last one of its agent; nil: not known
}

// Handler is the admin API, to be served behind TLS that has verified the client's certificate, if there is one.
func Handler(cfg Config) http.Handler {
	s := &service{cfg: cfg.withDefaults(), noisy: &rate.Sometimes{First: 20, Interval: time.Second}, boards: newBoards(), parsing: make(chan struct{}, 1)}
	s.accounts, s.listings = &accounts{share: 1}, &listings{byAccount: map[string][]*listing{}}
	if cfg.Access != nil {
		s.accounts.share = cfg.Access.TenantTime()
	}
	server := connect.NewServer(s.guard)
	adminv1connect.RegisterTenantRemovalServiceHandler(server, s)
	adminv1connect.RegisterRoleServiceHandler(server, s)
	adminv1connect.RegisterSecretServiceHandler(server, s)
	adminv1connect.RegisterRolloutServiceHandler(server, s)
	adminv1connect.RegisterRehearsalServiceHandler(server, s)
	adminv1connect.RegisterUploadServiceHandler(server, s)
	adminv1connect.RegisterDeletedJobServiceHandler(server, s)
	adminv1connect.RegisterTenantServiceHandler(server, s)
	adminv1connect.RegisterTenancyServiceHandler(server, s)
	adminv1connect.RegisterAuditServiceHandler(server, s)
	adminv1connect.RegisterWebhookServiceHandler(server, s)
	inspect := newInspector(s)
	adminv1connect.RegisterInspectServiceHandler(server, inspect)
	adminv1connect.RegisterGraphServiceHandler(server, inspect)
	adminv1connect.RegisterTryServiceHandler(server, inspect)
	adminv1connect.RegisterDiscoverServiceHandler(server, inspect)
	adminv1connect.RegisterAdminServiceHandler(server, s)
	adminv1connect.RegisterAccessServiceHandler(server, s)
	adminv1connect.RegisterClusterServiceHandler(server, s)
	adminv1connect.RegisterRootServiceHandler(server, s)
	adminv1connect.RegisterJobServiceHandler(server, s)
	adminv1connect.RegisterJobActionServiceHandler(server, s)
	adminv1connect.RegisterStateChangeServiceHandler(server, s)
	adminv1connect.RegisterSeekServiceHandler(server, s)
	adminv1connect.RegisterFindingServiceHandler(server, s)
	adminv1connect.RegisterRequestServiceHandler(server, s)
	adminv1connect.RegisterPreviewServiceHandler(server, s)
	adminv1connect.RegisterHistoryServiceHandler(server, s)
	adminv1connect.RegisterManifestServiceHandler(server, s)
	adminv1connect.RegisterFleetServiceHandler(server, s)
	grpcreflect.Register(server)
	adminv1connect.RegisterRecoveryServiceHandler(server, s)
	// A misspelt field in JSON is refused, as it is in a manifest: dropping it would do something else than was asked.
	json := connectproto.NewJSONCodec()
	json.UnmarshalOptions.DiscardUnknown = false
	mux := http.NewServeMux()
	connecthttp.Mount(mux, server, connecthttp.WithReadMaxBytes(MaxRequestBytes),
		connecthttp.WithCodecs(connectproto.NewBinaryCodec(), json))

	return s.withUploads(inspect.around(withDeadlines(mux)))
}

// service implements the services.
type service struct {
	cfg   Config
	noisy *rate.Sometimes // bounds the log of refusals that anybody can cause

	boards   *boards
	listings *listings
	accounts *accounts
	parsing  chan struct{} // one large manifest is read at a time: it can take a hundred times its size in memory
}

// once is the service for one request: it looks at each cluster's session once, however many jobs are shown.
func (s *service) once() *service {
	cfg, seen := s.cfg, map[string]Session{}
	cfg.Session = func(clusterUID string) Session {
		known, ok := seen[clusterUID]
		if !ok {
			known = s.cfg.Session(clusterUID)
			seen[clusterUID] = known
		}

		return known
	}

	one := *s
	one.cfg = cfg

	return &one
}
