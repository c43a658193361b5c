package admin

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// clusterRequest cordons, drains or fails over a cluster.
type clusterRequest interface{ GetName() string }

// confineToOwnCluster lets a caller that is no operator of the hub act on a cluster whose only tenant it is an admin of, and send
// jobs only to clusters of that tenant.
func confineToOwnCluster(view *store.View, p access.Principal, req clusterRequest) error {
	c, ok := view.ClusterByName(req.GetName())
	tenant := c.OnlyOwner()
	switch {
	case !ok || !sees(p, c):
		return noClusterFor(p, view, req.GetName())
	case tenant == "":
		return fmt.Errorf("%w: cluster %s also serves other tenants, so only an operator of the hub can cordon, drain or fail it over. "+
			"To move a job away: `waterwheel move JOB --to CLUSTER`", ErrDenied, c.Name)
	case !p.Holds(access.Admin, tenant):
		return fmt.Errorf("%w: cluster %s needs the role admin of tenant %s, and %s has: %s", ErrDenied, c.Name, tenant, p.Name, p.Roles())
	}
	if update, ok := req.(*adminv1.UpdateClusterRequest); ok && len(update.GetLabels())+len(update.GetRemoveLabels()) > 0 {
		return fmt.Errorf("%w: only an operator of the hub can change the labels of a cluster", ErrDenied)
	}
	if leaving, ok := req.(interface{ GetTo() []string }); ok {
		for _, to := range leaving.GetTo() {
			if !owns(view, tenant, to) {
				return notOwned(view, tenant, "to", to)
			}
		}
	}

	return nil
}

// planSeenBy leaves out the jobs of other tenants: a cluster can still be deleting those of an earlier owner.
func planSeenBy(p access.Principal, plan []place.Planned) []place.Planned {
	return slices.DeleteFunc(plan, func(step place.Planned) bool { return !p.Holds(access.Viewer, step.Tenant) })
}

// auditSeenByTenant is a record of a cluster without anything of its other tenants.
func auditSeenByTenant(tenant string, r store.AuditRecord) store.AuditRecord {
	owners := (store.Audit{Owners: r.Owners}).ClusterTenants()
	switch subject, _ := r.Subject(); {
	case subject != "":
	case !slices.Contains(owners, tenant):
		r.Detail = "no longer a cluster of tenant " + tenant
	case r.Verb == "cluster.tenants", r.Verb == "cluster.invite":
		r.Detail = sharing(tenant, len(owners)-1)
	case r.Verb == "cluster.update": // labels and cordon, which the tenant sees
	default: // it can name their jobs and clusters
		r.Detail = ""
	}

	return r
}

func sharing(tenant string, others int) string {
	switch others {
	case 0:
		return "for tenant " + tenant + " alone"
	case 1:
		return "shared with 1 other tenant"
	}

	return fmt.Sprintf("shared with %d other tenants", others)
}
