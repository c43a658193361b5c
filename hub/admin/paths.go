package admin

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// confinePaths refuses a tenant's own caller every directory in a cluster's state root but the tenant's. The handlers refuse only
// those of tenants that exist, so their answers would tell which do.
func (s *service) confinePaths(view *store.View, tenant string, req any) error {
	job, check := pathsOf(view, tenant, req)
	if check == nil {
		return nil
	}
	holder, _ := view.Assignment(job.UID)
	for _, c := range view.Clusters() {
		if !c.OwnedBy(tenant) && c.UID != holder.ClusterUID {
			continue
		}
		faults := check(flink.Border{Tenant: tenant, Root: s.cfg.Session(c.UID).StateRoot, IsTenant: func(string) bool { return true }})
		for i := range faults {
			faults[i].Remedy = "is not in the state directory of tenant " + tenant + ": use a path there, or one outside of the state root of cluster " + c.Name
		}
		if len(faults) > 0 {
			return Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
		}
	}

	return nil
}

// pathsOf returns the job of a request, and the check of its paths; nil: it has none.
func pathsOf(view *store.View, tenant string, req any) (job store.Job, check func(flink.Border) []flink.Fault) {
	switch req := req.(type) {
	case interface{ GetJob() *flinkv1.Job }:
		want, _ := wire.JobFromProto(req.GetJob())
		job, _ = view.JobByName(tenant, want.Name)
		check = func(b flink.Border) []flink.Fault { return b.Spec(want.Spec, job.Spec) }
	case *adminv1.RestartJobRequest:
		job, _ = view.JobByName(tenant, req.GetName())
		check = func(b flink.Border) []flink.Fault { return b.Path("from", req.GetFrom()) }
	case *adminv1.PreviewActionRequest:
		job, _ = view.JobByName(tenant, req.GetName())
		check = func(b flink.Border) []flink.Fault { return b.Path("from", req.GetFrom()) }
	case *adminv1.ExportSnapshotRequest:
		job, _ = view.JobByName(tenant, req.GetName())
		check = func(b flink.Border) []flink.Fault { return b.Path("to", req.GetTo()) }
	case *adminv1.SetTenantRulesRequest:
		have, _ := view.Tenant(tenant)
		check = func(b flink.Border) []flink.Fault {
			return b.Rules("rules", wire.RulesFromProto(req.GetRules()), have.HealingRules)
		}
	}

	return job, check
}
