package admin

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// CreateTenant implements TenantService.
func (s *service) CreateTenant(ctx context.Context, req *adminv1.CreateTenantRequest) (*adminv1.CreateTenantResponse, error) {
	created, err := s.cfg.CreateTenant(ctx, whoIs(ctx), req.GetName())
	if err != nil {
		return nil, err
	}

	return adminv1.CreateTenantResponse_builder{Tenant: adminv1.Tenant_builder{Name: req.GetName()}.Build(), Created: created}.Build(), nil
}

// ListTenants implements TenantService.
func (s *service) ListTenants(ctx context.Context, _ *adminv1.ListTenantsRequest) (*adminv1.ListTenantsResponse, error) {
	view := s.cfg.Store.View()
	var items []*adminv1.Tenant
	for _, t := range view.Tenants() {
		if !callerIn(ctx).Holds(access.Viewer, t.Name) {
			continue
		}
		items = append(items, s.showTenant(&view, t))
	}

	return adminv1.ListTenantsResponse_builder{Items: items}.Build(), nil
}

// SetTenantRules implements TenantService.
func (s *service) SetTenantRules(ctx context.Context, req *adminv1.SetTenantRulesRequest) (*adminv1.SetTenantRulesResponse, error) {
	view := s.cfg.Store.View()
	name, err := tenantOf(&view, req.GetName())
	if err != nil {
		return nil, err
	}
	changed, jobs, err := s.cfg.SetTenantRules(ctx, whoIs(ctx), name, wire.RulesFromProto(req.GetRules()))
	if err != nil {
		return nil, err
	}

	return adminv1.SetTenantRulesResponse_builder{Changed: changed, Jobs: int32(min(jobs, math.MaxInt32))}.Build(), nil
}

// IssueAdmin implements AdminService.
func (s *service) IssueAdmin(ctx context.Context, req *adminv1.IssueAdminRequest) (*adminv1.IssueAdminResponse, error) {
	c, err := s.cfg.IssueAdmin(ctx, whoIs(ctx), req.GetName(), req.GetCsr())
	if err != nil {
		return nil, err
	}

	return adminv1.IssueAdminResponse_builder{
		Certificate: c.Certificate, CaBundle: c.CABundle, SpiffeId: c.SPIFFEID, NotAfter: stamp(c.NotAfter), HubAddress: c.HubAddress,
	}.Build(), nil
}

// InviteCluster implements ClusterService.
func (s *service) InviteCluster(ctx context.Context, req *adminv1.InviteClusterRequest) (*adminv1.InviteClusterResponse, error) {
	inv, err := s.invite(ctx, req)
	if err != nil {
		return nil, err
	}
	view := s.cfg.Store.View()

	return adminv1.InviteClusterResponse_builder{
		Cluster: s.showCluster(&view, inv.Cluster), Token: inv.Token, ExpiresAt: stamp(inv.ExpiresAt),
		CaPin: inv.CAPin, CaBundle: inv.CABundle, HubAddress: inv.HubAddress, TrustDomain: inv.TrustDomain,
		AgentImageRepository: inv.AgentImageRepository, AgentImageTag: inv.AgentImageTag, HubSpiffeId: inv.HubSPIFFEID,
	}.Build(), nil
}

// ListClusters implements ClusterService. A removed cluster is among them as long as jobs of it have last words.
func (s *service) ListClusters(ctx context.Context, _ *adminv1.ListClustersRequest) (*adminv1.ListClustersResponse, error) {
	view := s.cfg.Store.View()
	var items []*adminv1.Cluster
	for _, c := range view.Clusters() {
		if c.State == store.ClusterRemoved && view.CountJobsOf(c.UID) == 0 || !sees(callerIn(ctx), c) {
			continue
		}
		items = append(items, s.showClusterTo(callerIn(ctx), &view, c))
	}

	return adminv1.ListClustersResponse_builder{Items: items}.Build(), nil
}

// GetCluster implements ClusterService.
func (s *service) GetCluster(ctx context.Context, req *adminv1.GetClusterRequest) (*adminv1.GetClusterResponse, error) {
	view := s.cfg.Store.View()
	c, ok := view.ClusterByName(req.GetName())
	if !ok || !sees(callerIn(ctx), c) {
		return nil, noClusterFor(callerIn(ctx), &view, req.GetName())
	}

	resp := adminv1.GetClusterResponse_builder{Cluster: s.showClusterTo(callerIn(ctx), &view, c)}
	if req.GetEvents() {
		resp.Events = clusterEvents(callerIn(ctx), &view, c, resp.Cluster)
	}

	return resp.Build(), nil
}

// RemoveCluster implements ClusterService.
func (s *service) RemoveCluster(ctx context.Context, req *adminv1.RemoveClusterRequest) (*adminv1.RemoveClusterResponse, error) {
	err := s.cfg.Remove(ctx, whoIs(ctx), req.GetName(), req.GetForce())
	if err == nil {
		return new(adminv1.RemoveClusterResponse), nil
	}
	if s.wireError(err).Code() == codeNotFound {
		view := s.cfg.Store.View()

		return nil, noCluster(&view, req.GetName())
	}

	return nil, err
}

func noCluster(view *store.View, name string) error {
	var known []string
	for _, c := range view.Clusters() {
		if c.State != store.ClusterRemoved {
			known = append(known, c.Name)
		}
	}

	return notFound("cluster", name, known)
}

func (s *service) showCluster(view *store.View, c store.Cluster) *adminv1.Cluster {
	session := s.cfg.Session(c.UID)
	now := time.Now()
	connected, lastSeen := Freshness(c, session, now) == Live, session.LastSeen
	noAPIServerSince := session.noAPIServerSince(c)
	if !noAPIServerSince.IsZero() {
		connected, lastSeen = true, session.OutageHeard
	}

	return adminv1.Cluster_builder{
		Name: c.Name, Uid: c.UID, State: c.State,
		CreatedAt: stamp(c.CreatedAt), JoinedAt: stamp(c.JoinedAt),
		Connected: connected, NoApiServerSince: stamp(noAPIServerSince),
		LastSeen: stamp(lastSeen), AgentVersion: session.AgentVersion,
		CertificateExpiresAt: stamp(c.CertNotAfter), SpiffeId: cmp.Or(c.SPIFFEID, c.InvitedID),
		RowsPending: clamp(session.Pending), Rows: clamp(view.CountJobsOf(c.UID)),
		Message:     explainCluster(c, session, now),
		MemoryTotal: session.MemoryTotal, MemoryUsed: session.MemoryUsed, FlinkVersions: session.FlinkVersions,
		Resumes: clamp(session.Resumes), Labels: c.Labels, Cordoned: c.Cordoned, Drain: showDrain(c.Drain),
		LargestProcess: session.Largest, StateRoot: session.StateRoot, Tenants: c.Tenants,
		AgentTenants: session.Tenants, Warning: openWarning(view, c), Policy: showPolicy(session.Policy, nil), Upgrade: s.cfg.Agent.upgradeOf(session),
		AgentHealth: wire.AgentHealthToProto(session.Health),
	}.Build()
}

// explainCluster is the one sentence on a cluster; "" when all is well.
func explainCluster(c store.Cluster, s Session, now time.Time) string {
	const askDoctor = ". To see why, run `waterwheel-agent doctor` in the cluster"
	switch {
	case c.State == store.ClusterRemoved || c.Banned:
		return fmt.Sprintf("Removed on %s; the hub refuses its agent", c.RemovedAt.UTC().Format(time.DateOnly))
	case c.Awaited():
		return explainUnconfirmed(c, s)
	case c.State == store.ClusterInvited && c.InvitedID != "":
		return "Waiting for the agent with the SPIFFE ID " + c.InvitedID
	case c.State == store.ClusterInvited:
		return cmp.Or(s.Message, "Waiting for the agent to join")
	case needsPerson(c, s, now) != "":
		return needsPerson(c, s, now)
	case !s.NoAPIServerSince.IsZero():
		return fmt.Sprintf("Its API server has not answered its agent since %s. Jobs with state storage stop until it answers, and changes wait",
			s.NoAPIServerSince.UTC().Format(time.RFC3339))
	case s.Health != nil && s.Health.FailedStart != nil:
		return fmt.Sprintf("Not connected: its agent reported a failed start at %s. %s",
			s.Health.ReportedAt.UTC().Format(time.RFC3339), s.Health.FailedStart.Cause.Explain())
	case !s.Up && !now.Before(c.CertNotAfter) && c.SPIFFEID == "":
		return fmt.Sprintf("Not connected; its certificate expired %s. The agent gets a new one when it reaches the hub; "+
			"invite the cluster again only if the agent's identity is lost", c.CertNotAfter.UTC().Format(time.RFC3339))
	case !s.Up && s.LastSeen.IsZero():
		return "Not connected since the hub started" + askDoctor
	case !s.Up:
		return "Not connected since " + s.LastSeen.UTC().Format(time.RFC3339) + askDoctor
	case !s.agent(time.Time{}, now).IsLive():
		return fmt.Sprintf("No message since %s", s.LastSeen.UTC().Format(time.RFC3339))
	default:
		return ""
	}
}

// needsPerson is why a cluster that joined does not work with this hub, where that does not pass by itself, and what to do.
func needsPerson(c store.Cluster, s Session, now time.Time) string {
	if certificateHasEnded(c, s, now) {
		return fmt.Sprintf("Not connected, and the certificate of its agent ended on %s. Run `waterwheel cluster invite %s` and give the agent the new token",
			c.CertNotAfter.UTC().Format(time.RFC3339), c.Name)
	}

	return s.Message
}

// certificateHasEnded reports whether a cluster's agent can neither connect nor get a new certificate.
func certificateHasEnded(c store.Cluster, s Session, now time.Time) bool {
	renewable := c.EnrolmentKey != "" || c.SPIFFEID != ""

	return !s.Up && !now.Before(c.CertNotAfter) && !renewable
}

func clamp(n int) int32 { return int32(min(n, math.MaxInt32)) }
