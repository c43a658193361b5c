package admin

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// ofHub reports whether a caller has a role in the hub, and so sees all tenants and clusters.
func ofHub(p access.Principal) bool { return p.Holds(access.Viewer, access.Hub) }

// tenantsSeen are those owners of a cluster that a caller has a role in.
func tenantsSeen(p access.Principal, c store.Cluster) []string { return seen(p, c.Tenants) }

func seen(p access.Principal, tenants []string) []string {
	return slices.DeleteFunc(slices.Clone(tenants), func(tenant string) bool { return !p.Holds(access.Viewer, tenant) })
}

func sees(p access.Principal, c store.Cluster) bool { return ofHub(p) || len(tenantsSeen(p, c)) > 0 }

// seesAll reports whether a caller sees every job that a cluster can have.
func seesAll(p access.Principal, c store.Cluster) bool {
	return ofHub(p) || !c.Open() && len(tenantsSeen(p, c)) == len(c.Tenants)
}

// clusterNames are the names of the clusters that match, without removed ones.
func clusterNames(view *store.View, match func(store.Cluster) bool) (names []string) {
	for _, c := range view.Clusters() {
		if c.State != store.ClusterRemoved && match(c) {
			names = append(names, c.Name)
		}
	}

	return names
}

// showClusterTo is a cluster without anything of other tenants than the caller's.
func (s *service) showClusterTo(p access.Principal, view *store.View, c store.Cluster) *adminv1.Cluster {
	all := s.showCluster(view, c)
	if ofHub(p) {
		return all
	}
	jobs := 0
	for _, tenant := range tenantsSeen(p, c) {
		jobs += len(view.JobNamesOf(c.UID, tenant))
	}
	// A new field stays hidden until it is named here.
	b := adminv1.Cluster_builder{
		Name: c.Name, Uid: c.UID, State: c.State, CreatedAt: all.GetCreatedAt(), JoinedAt: all.GetJoinedAt(),
		Connected: all.GetConnected(), LastSeen: all.GetLastSeen(), AgentVersion: all.GetAgentVersion(), NoApiServerSince: all.GetNoApiServerSince(),
		CertificateExpiresAt: all.GetCertificateExpiresAt(), Message: all.GetMessage(), FlinkVersions: all.GetFlinkVersions(),
		Labels: c.Labels, Cordoned: c.Cordoned, StateRoot: all.GetStateRoot(), Resumes: all.GetResumes(),
		Tenants: tenantsSeen(p, c), AgentTenants: seen(p, all.GetAgentTenants()), Rows: clamp(jobs), RowsPending: -1,
		OtherTenants: clamp(len(c.Tenants) - len(tenantsSeen(p, c))),
		Policy:       showPolicy(s.cfg.Session(c.UID).Policy, tenantsHiddenFrom(p, view)),
	}
	if seesAll(p, c) {
		b.RowsPending, b.MemoryTotal, b.MemoryUsed, b.LargestProcess = all.GetRowsPending(), all.GetMemoryTotal(), all.GetMemoryUsed(), all.GetLargestProcess()
		b.AgentHealth = all.GetAgentHealth()
		if f := b.AgentHealth.GetFailedStart(); f != nil {
			f.SetText("") // it can name any tenant of the agent's configuration
		}
	}
	if d := c.Drain; d != nil {
		b.Drain = showDrain(&store.Drain{By: actorSeenBy(p, c, d.By, d.Since), Since: d.Since, AtOnce: d.AtOnce, Paused: d.Paused})
	}

	return b.Build()
}

// actorSeenBy is who acted on a cluster; empty if that may have been another tenant, which had the cluster to itself then.
func actorSeenBy(p access.Principal, c store.Cluster, who string, at time.Time) string {
	if !ofHub(p) && at.Before(c.TenantsAt) {
		return ""
	}

	return who
}

// confine keeps a caller that is no admin of the hub to the clusters that a tenant owns. Any other cluster is refused as one that
// does not exist.
func confine(view *store.View, p access.Principal, tenant string, req any) error {
	switch req := req.(type) {
	case interface{ GetJob() *flinkv1.Job }:
		want, _ := wire.JobFromProto(req.GetJob())

		return confineJob(view, p, tenant, want)
	case *adminv1.MoveJobRequest:
		if to := req.GetCluster(); !req.GetCancel() && !owns(view, tenant, to) {
			return notOwned(view, tenant, "cluster", to)
		}
	case *adminv1.PreviewActionRequest:
		if to := req.GetCluster(); to != "" && !ofHub(p) && !owns(view, tenant, to) {
			return notOwned(view, tenant, "cluster", to)
		}
	case interface { // a list or a watch
		GetFilter() *adminv1.JobFilter
		GetCluster() string
	}:
		if c, ok := view.ClusterByName(req.GetCluster()); req.GetCluster() != "" && (!ok || !sees(p, c)) {
			return noClusterFor(p, view, req.GetCluster())
		}
	case interface{ GetTo() []string }: // a drain or failover
		for _, to := range req.GetTo() {
			if c, ok := view.ClusterByName(to); ok && c.Open() {
				return openCluster(c)
			}
		}
	}

	return nil
}

func confineJob(view *store.View, p access.Principal, tenant string, want flink.Job) error {
	var holder store.Cluster
	if have, ok := view.JobByName(tenant, want.Name); ok {
		a, _ := view.Assignment(have.UID)
		holder, _ = view.Cluster(a.ClusterUID)
	}
	name := want.Spec.Cluster
	named, exists := view.ClusterByName(name)
	switch {
	case holder.UID != "" && !holder.OwnedBy(tenant): // the change could apply there
		return openCluster(holder)
	case exists && named.Open() && ofHub(p):
		return openCluster(named)
	case name == "" && want.Spec.Placed() && len(clusterNames(view, ownedBy(tenant))) == 0:
		return notOwned(view, tenant, "spec.placement", "")
	case name == "", exists && named.OwnedBy(tenant):
		return nil
	case !exists && slices.ContainsFunc(view.Clusters(), func(c store.Cluster) bool { return c.Name == name && c.OwnedBy(tenant) }):
		return nil // it was removed, and manifests still name it
	}

	return notOwned(view, tenant, "spec.cluster", name)
}

func ownedBy(tenant string) func(store.Cluster) bool {
	return func(c store.Cluster) bool { return c.OwnedBy(tenant) }
}

func owns(view *store.View, tenant, cluster string) bool {
	c, _ := view.ClusterByName(cluster)

	return c.OwnedBy(tenant)
}

func notOwned(view *store.View, tenant, field, name string) error {
	own := clusterNames(view, ownedBy(tenant))
	remedy := fmt.Sprintf("tenant %s has no such cluster%s: see `waterwheel get clusters`", tenant, flink.Meant(name, own))
	if len(own) == 0 {
		remedy = fmt.Sprintf("tenant %s has no cluster: %s", tenant, howToGetACluster(tenant))
	}
	fault := flink.Fault{Field: field, Value: name, Remedy: remedy}

	return Refusal{Kind: Invalid, Text: fault.String(), Faults: []flink.Fault{fault}}
}

// howToGetACluster names no cluster, since a tenant's callers may not see those of others, or the open ones.
func howToGetACluster(tenant string) string {
	return fmt.Sprintf("an admin of the hub gives it an existing one with `waterwheel cluster tenants CLUSTER --add %s`, "+
		"or a new one with `waterwheel cluster invite NAME --tenants %[1]s`", tenant)
}

func openCluster(c store.Cluster) error {
	return fmt.Errorf("%w: cluster %s belongs to no tenant, so only an admin of the hub can put or change jobs there", ErrDenied, c.Name)
}

func noClusterFor(p access.Principal, view *store.View, name string) error {
	return notFound("cluster", name, clusterNames(view, func(c store.Cluster) bool { return sees(p, c) }))
}
