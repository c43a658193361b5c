package admin

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Tenancy says what tenants may use: see jobs.Service.
type Tenancy interface {
	SetClusterTenants(ctx context.Context, who, cluster string, add, remove []string, open bool) (store.Cluster, error)
	SetQuota(ctx context.Context, who, tenant string, jobs *int32, memory *int64) error
	MemoryOf(view *store.View, tenant store.Tenant) int64
}

// SetClusterTenants implements TenancyService.
func (s *service) SetClusterTenants(ctx context.Context, req *adminv1.SetClusterTenantsRequest) (*adminv1.SetClusterTenantsResponse, error) {
	c, err := s.cfg.Tenancy.SetClusterTenants(ctx, whoIs(ctx), req.GetName(), req.GetAdd(), req.GetRemove(), req.GetOpen())
	if err != nil {
		return nil, s.ofCluster(err, req.GetName())
	}
	view := s.cfg.Store.View()

	return adminv1.SetClusterTenantsResponse_builder{Cluster: s.showCluster(&view, c)}.Build(), nil
}

// SetTenantQuota implements TenancyService.
func (s *service) SetTenantQuota(ctx context.Context, req *adminv1.SetTenantQuotaRequest) (*adminv1.SetTenantQuotaResponse, error) {
	view := s.cfg.Store.View()
	name, err := tenantOf(&view, req.GetName())
	if err != nil {
		return nil, err
	}
	var jobs *int32
	if req.HasJobs() {
		jobs = new(req.GetJobs())
	}
	var memory *int64
	if req.HasMemory() {
		memory = new(req.GetMemory())
	}
	if err := s.cfg.Tenancy.SetQuota(ctx, whoIs(ctx), name, jobs, memory); err != nil {
		return nil, err
	}
	view = s.cfg.Store.View()
	tenant, _ := view.Tenant(name)

	return adminv1.SetTenantQuotaResponse_builder{Tenant: s.showTenant(&view, tenant)}.Build(), nil
}

// DeleteTenant implements TenantRemovalService.
func (s *service) DeleteTenant(ctx context.Context, req *adminv1.DeleteTenantRequest) (*adminv1.DeleteTenantResponse, error) {
	if req.GetName() == "" || s.cfg.Jobs == nil {
		return nil, badField("name", "", "is required: that of a tenant")
	}
	view := s.cfg.Store.View()
	name, err := tenantOf(&view, req.GetName())
	if err == nil {
		err = s.cfg.Jobs.DeleteTenant(ctx, whoIs(ctx), name)
	}
	if err != nil {
		return nil, err
	}
	if s.cfg.Jars != nil {
		s.cfg.Jars.DropTenant(name)
	}
	note := fmt.Sprintf("Its snapshots stay in the state storage. A new tenant with this name can read them, and gets the roles that access.oidc.roles gives in %s.", name)

	return adminv1.DeleteTenantResponse_builder{Notes: []string{note}}.Build(), nil
}

func (s *service) invite(ctx context.Context, req *adminv1.InviteClusterRequest) (Invitation, error) {
	if id := req.GetSpiffeId(); id != "" {
		return s.cfg.InviteWorkload(ctx, whoIs(ctx), req.GetName(), id, req.GetReplace(), req.GetTenants())
	}
	switch {
	case s.cfg.InviteFor != nil:
		return s.cfg.InviteFor(ctx, whoIs(ctx), req.GetName(), req.GetReplace(), req.GetTenants())
	case len(req.GetTenants()) > 0:
		return Invitation{}, Refusal{Kind: Invalid, Text: "tenants: this hub keeps no tenants of clusters"}
	}

	return s.cfg.Invite(ctx, whoIs(ctx), req.GetName(), req.GetReplace())
}

// showTenant sums the memory only of a tenant with a quota for it, because that reads all of its jobs.
func (s *service) showTenant(view *store.View, t store.Tenant) *adminv1.Tenant {
	shown := adminv1.Tenant_builder{
		Name: t.Name, HealingRules: wire.RulesToProto(t.HealingRules),
		Jobs: clamp(view.CountJobs(t.Name)), JobsQuota: t.Quota.Jobs, MemoryQuota: t.Quota.Memory,
	}
	if s.cfg.Tenancy != nil {
		shown.Memory = s.cfg.Tenancy.MemoryOf(view, t)
	}

	return shown.Build()
}

// openWarning is the warning about a cluster without tenants, once the hub has several.
func openWarning(view *store.View, c store.Cluster) string {
	if !c.Open() || c.State == store.ClusterRemoved || !view.SeveralTenants() {
		return ""
	}

	return fmt.Sprintf("Cluster %s is open: only admins of the hub can put jobs there, but those of any tenant. To give it to a tenant: `waterwheel cluster tenants %[1]s --add TENANT`", c.Name)
}
