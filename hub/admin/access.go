package admin

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Caller is whom a method is for.
type Caller string

// The callers. A method for Nobody carries its own proof and is open to those without a certificate.
const (
	Nobody  Caller = "none"
	Cluster Caller = Caller(identity.RoleCluster)
	Admin   Caller = Caller(identity.RoleAdmin)
)

// ErrDenied is wrapped by every refusal of Authorize.
var ErrDenied = errors.New("not allowed")

// rule is who may call a method.
type rule struct {
	caller Caller
	role   access.Role          // that a caller of the admin API needs; empty: none
	scope  func(req any) string // where it needs the role: a tenant or access.Hub; empty: anywhere, and the handler filters
	people bool                 // tokens are refused: the call would outlast them, or lock people out
	owners bool                 // also for an admin of the only tenant of the cluster that it names
	waits  bool                 // it waits for an agent or a receiver, which is no work of the hub
}

func in(scope func(any) string, role access.Role) rule {
	return rule{caller: Admin, role: role, scope: scope}
}
func hub(role access.Role) rule { return rule{caller: Admin, role: role} }

// hubOrOwner is an operator of the hub, or the tenant that has a cluster to itself.
func hubOrOwner() rule { return rule{caller: Admin, role: access.Operator, owners: true} }

func waiting(r rule) rule {
	r.waits = true

	return r
}

// hubPerson is an admin of the hub with a certificate or a login.
func hubPerson() rule { return rule{caller: Admin, role: access.Admin, people: true} }

// rules is who may call what, on both ports. A method that is missing here cannot be called.
var rules = map[string]rule{
	"/waterwheel.agent.v1.EnrolService/Enrol":    {caller: Nobody},
	"/waterwheel.agent.v1.EnrolService/Reattest": {caller: Nobody},
	"/waterwheel.agent.v1.EnrolService/Renew":    {caller: Cluster},
	"/waterwheel.agent.v1.SyncService/Sync":      {caller: Cluster},
	"/waterwheel.agent.v1.WorkloadService/Join":  {caller: Nobody},

	"/waterwheel.agent.v1.TunnelService/Answer":  {caller: Cluster},
	"/waterwheel.agent.v1.JarService/Fetch":      {caller: Cluster},
	"/waterwheel.agent.v1.JarService/ReportKept": {caller: Cluster},
	"/waterwheel.agent.v1.ClaimService/Claim":    {caller: Cluster},

	"/waterwheel.admin.v1.RootService/GetRoots":    hub(access.Admin),
	"/waterwheel.admin.v1.RootService/RotateRoot":  hubPerson(),
	"/waterwheel.admin.v1.RootService/RetireRoots": hubPerson(),

	"/waterwheel.admin.v1.AdminService/IssueAdmin":   hubPerson(),
	"/waterwheel.admin.v1.AccessService/ListAdmins":  hub(access.Admin),
	"/waterwheel.admin.v1.AccessService/RevokeAdmin": hubPerson(),
	"/waterwheel.admin.v1.AccessService/SignOutUser": hubPerson(),
	"/waterwheel.admin.v1.AccessService/GetLogin":    {caller: Nobody},
	"/waterwheel.admin.v1.AccessService/WhoAmI":      {caller: Admin, scope: anyTenant},
	"/waterwheel.admin.v1.AccessService/CreateToken": in(grantScope, access.Admin),
	"/waterwheel.admin.v1.AccessService/ListTokens":  in(tenantFilter, access.Admin),
	"/waterwheel.admin.v1.AccessService/RevokeToken": in(tenantOrHub, access.Admin),

	"/waterwheel.admin.v1.RecoveryService/CreateBackup": hub(access.Admin),
	"/waterwheel.admin.v1.RecoveryService/GetRecovery":  hub(access.Viewer),
	"/waterwheel.admin.v1.RecoveryService/SettleJob":    hub(access.Admin),
	"/waterwheel.admin.v1.RecoveryService/SkipCluster":  hub(access.Admin),

	"/waterwheel.admin.v1.InspectService/StreamLogs":  in(tenantField, access.Operator),
	"/waterwheel.admin.v1.InspectService/OpenFlinkUI": waiting(in(tenantField, access.Operator)),
	"/waterwheel.admin.v1.InspectService/ReadFlink":   waiting(in(tenantField, access.Operator)),
	"/waterwheel.admin.v1.TryService/TryJob":          in(manifest, access.Operator),

	"/waterwheel.admin.v1.DiscoverService/DiscoverTable":      in(manifest, access.Operator),
	"/waterwheel.admin.v1.DiscoverService/DiscoverInManifest": in(tenantFilter, access.Operator),

	"/waterwheel.admin.v1.TenantService/CreateTenant":   hub(access.Admin),
	"/waterwheel.admin.v1.TenantService/ListTenants":    in(anyTenant, access.Viewer),
	"/waterwheel.admin.v1.TenantService/SetTenantRules": in(tenantName, access.Admin),

	"/waterwheel.admin.v1.TenancyService/SetClusterTenants": hub(access.Admin),
	"/waterwheel.admin.v1.TenancyService/SetTenantQuota":    hub(access.Admin),
	"/waterwheel.admin.v1.AuditService/ListAuditRecords":    in(tenantOrHub, access.Admin),

	"/waterwheel.admin.v1.TenantRemovalService/DeleteTenant": hub(access.Admin),

	"/waterwheel.admin.v1.RoleService/GrantRole":  in(tenantField, access.Admin),
	"/waterwheel.admin.v1.RoleService/ListRoles":  in(tenantField, access.Admin),
	"/waterwheel.admin.v1.RoleService/RevokeRole": in(tenantField, access.Admin),

	"/waterwheel.admin.v1.SecretService/GetSealingKeys": in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.SecretService/ListSecrets":    in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.SecretService/SetSecret":      in(tenantField, access.Operator),
	"/waterwheel.admin.v1.SecretService/DeleteSecret":   in(tenantField, access.Operator),

	"/waterwheel.admin.v1.RolloutService/GetRollout":   in(tenantOrHub, access.Viewer),
	"/waterwheel.admin.v1.RolloutService/StartRollout": in(tenantOrHub, access.Operator),
	"/waterwheel.admin.v1.RolloutService/SteerRollout": in(tenantOrHub, access.Operator),

	"/waterwheel.admin.v1.RehearsalService/ListRehearsals": in(tenantFilter, access.Viewer),
	"/waterwheel.admin.v1.RehearsalService/StartRehearsal": in(tenantFilter, access.Operator),

	"/waterwheel.admin.v1.UploadService/PrepareUpload": in(tenantField, access.Operator), // and the PUT that follows

	"/waterwheel.admin.v1.DeletedJobService/ListDeletedJobs": in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.DeletedJobService/UndeleteJob":     in(tenantField, access.Operator), // and the rule of ApplyJob

	"/waterwheel.admin.v1.WebhookService/CreateWebhook": in(tenantField, access.Admin),
	"/waterwheel.admin.v1.WebhookService/ListWebhooks":  in(tenantField, access.Admin),
	"/waterwheel.admin.v1.WebhookService/DeleteWebhook": in(tenantField, access.Admin),
	"/waterwheel.admin.v1.WebhookService/TestWebhook":   waiting(in(tenantField, access.Admin)),

	"/waterwheel.admin.v1.ClusterService/ListClusters":      in(anyTenant, access.Viewer),
	"/waterwheel.admin.v1.ClusterService/GetCluster":        in(anyTenant, access.Viewer),
	"/waterwheel.admin.v1.ClusterService/UpdateCluster":     hubOrOwner(),
	"/waterwheel.admin.v1.ClusterService/DrainCluster":      hubOrOwner(),
	"/waterwheel.admin.v1.ClusterService/FailOverCluster":   hubOrOwner(),
	"/waterwheel.admin.v1.ClusterService/RebalanceClusters": hub(access.Operator),
	"/waterwheel.admin.v1.ClusterService/InviteCluster":     hub(access.Admin),
	"/waterwheel.admin.v1.ClusterService/RemoveCluster":     hub(access.Admin),

	"/grpc.reflection.v1.ServerReflection/ServerReflectionInfo":      {caller: Admin, scope: anyTenant},
	"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": {caller: Admin, scope: anyTenant},

	"/waterwheel.admin.v1.FleetService/GetOverview": in(tenantFilter, access.Viewer),
	"/waterwheel.admin.v1.FleetService/WatchJobs":   in(listed, access.Viewer),

	"/waterwheel.admin.v1.JobActionService/PlanRollback":      in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobActionService/PlanSnapshotPrune": in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobActionService/PlanJobPrune":      in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobActionService/SuspendJob":        in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobActionService/ResumeJob":         in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobActionService/RollBackJob":       in(tenantField, access.Operator),

	"/waterwheel.admin.v1.PreviewService/PreviewAction":   in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.HistoryService/ListJobFailures": in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.HistoryService/GetJobTimeline":  in(tenantField, access.Viewer),

	"/waterwheel.admin.v1.GraphService/GetJobGraph": waiting(in(tenantField, access.Viewer)),

	"/waterwheel.admin.v1.SeekService/ShowSeek":                  in(tenantField, access.Operator),
	"/waterwheel.admin.v1.SeekService/SeekJob":                   in(tenantField, access.Operator),
	"/waterwheel.admin.v1.StateChangeService/AllowStateChange":   in(tenantField, access.Operator),
	"/waterwheel.admin.v1.FindingService/AcknowledgeSkippedRows": in(tenantField, access.Operator),
	"/waterwheel.admin.v1.RequestService/WithdrawRequests":       in(tenantField, access.Operator),

	// The tenant of a text is known when it is read. Then the rule of the method of JobService applies too.
	"/waterwheel.admin.v1.ManifestService/GetManifest":     in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.ManifestService/PreviewManifest": in(tenantFilter, access.Viewer),
	"/waterwheel.admin.v1.ManifestService/CheckManifest":   in(tenantFilter, access.Operator),
	"/waterwheel.admin.v1.ManifestService/ApplyManifest":   in(tenantFilter, access.Operator),
	"/waterwheel.admin.v1.TryService/TryManifest":          in(tenantFilter, access.Operator),

	"/waterwheel.admin.v1.JobService/GetJob":           in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobService/ListJobs":         in(listed, access.Viewer),
	"/waterwheel.admin.v1.JobService/ListJobVersions":  in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobService/GetJobFigures":    in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobService/ListSnapshots":    in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobService/ExplainPlacement": in(tenantField, access.Viewer),
	"/waterwheel.admin.v1.JobService/PreviewJob":       in(manifest, access.Viewer),
	"/waterwheel.admin.v1.JobService/ApplyJob":         in(manifest, access.Operator),
	"/waterwheel.admin.v1.JobService/ApplyJobs":        in(anyTenant, access.Operator), // and the rule of ApplyJob for each job
	"/waterwheel.admin.v1.JobService/CheckJob":         in(manifest, access.Operator),
	"/waterwheel.admin.v1.JobService/DeleteJob":        in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/RestartJob":       in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/AnswerDecision":   in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/MoveJob":          in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/CreateSnapshot":   in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/ExportSnapshot":   in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/DeleteSnapshots":  in(tenantField, access.Operator),
	"/waterwheel.admin.v1.JobService/PruneSnapshots":   in(tenantField, access.Operator),
}

// The scopes of requests. A rule without one is for the hub.

func anyTenant(any) string        { return "" }
func tenantFilter(req any) string { return req.(interface{ GetTenant() string }).GetTenant() }
func tenantField(req any) string  { return orDefault(tenantFilter(req)) }
func tenantName(req any) string   { return orDefault(req.(interface{ GetName() string }).GetName()) }

func grantScope(req any) string { return tenantOrHub(req.(*adminv1.CreateTokenRequest).GetGrant()) }

func manifest(req any) string {
	return orDefault(req.(interface{ GetJob() *flinkv1.Job }).GetJob().GetMetadata().GetTenant())
}

// listed is the scope of a list or a watch.
func listed(req any) string {
	if req.(interface{ GetFilter() *adminv1.JobFilter }).GetFilter().GetAllTenants() {
		return tenantFilter(req)
	}

	return tenantField(req)
}

func tenantOrHub(req any) string {
	if m, ok := req.(scoped); ok && m.GetHub() {
		return access.Hub
	}

	return cmp.Or(tenantFilter(req), access.Hub)
}

// mayCall refuses a caller of the admin API for whom no request to a method is allowed.
func mayCall(method string, p access.Principal) error {
	switch r := rules[method]; {
	case r.caller != Admin:
		return fmt.Errorf("%w: %s is not an allowed method", ErrDenied, method)
	case r.owners && p.HoldsAnywhere(access.Admin):
	case r.owners && !p.Holds(r.role, access.Hub):
		return denied(method, p, "operator of the hub, or admin of the cluster's only tenant")
	case r.scope == nil && !p.Holds(r.role, access.Hub):
		return denied(method, p, access.Grant{Role: r.role, Scope: access.Hub}.String())
	case r.role != "" && !p.HoldsAnywhere(r.role):
		return denied(method, p, string(r.role))
	case r.people && p.Kind == access.ByToken:
		return fmt.Errorf("%w: a token cannot call %s; use a certificate or a login", ErrDenied, path.Base(method))
	}

	return nil
}

// mayRequest refuses a request in a scope where its caller lacks the role. It reads no store, so a refusal cannot tell what exists.
func mayRequest(method string, p access.Principal, req any) (scope string, err error) {
	r := rules[method]
	if r.scope == nil {
		return access.Hub, mayCall(method, p)
	}
	if scope = r.scope(req); scope != "" && !p.Holds(r.role, scope) {
		return scope, denied(method, p, fmt.Sprintf("%.80s", access.Grant{Role: r.role, Scope: scope}))
	}

	return scope, mayCall(method, p)
}

func denied(method string, p access.Principal, needs string) error {
	return fmt.Errorf("%w: %s needs the role %s, and %s has: %s", ErrDenied, path.Base(method), needs, p.Name, p.Roles())
}

// Authorize says whether a caller may call a method, named /package.Service/Method as it was registered. The zero ID is
// a caller without a certificate. A caller with one may also call what is for nobody: an agent with an old certificate
// joins again.
func Authorize(method string, caller identity.ID) error {
	r, known := rules[method]
	want := r.caller
	switch {
	case !known:
		return fmt.Errorf("%w: %s is not an allowed method", ErrDenied, method)
	case want == Nobody:
		return nil
	case caller.IsZero():
		return fmt.Errorf("%w: %s needs a client certificate of role %s", ErrDenied, method, want)
	case Caller(caller.Role()) != want:
		return fmt.Errorf("%w: %s needs role %s, not %s", ErrDenied, method, want, caller)
	}

	return nil
}
