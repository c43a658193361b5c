package admin

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Lengths of the lists of an overview.
const (
	overviewJobs        = 20
	overviewClusters    = 100
	overviewCredentials = 10
)

// GetOverview implements FleetService.
func (s *service) GetOverview(ctx context.Context, req *adminv1.GetOverviewRequest) (*adminv1.GetOverviewResponse, error) {
	view, caller, one := s.cfg.Store.View(), callerIn(ctx), s.once()
	q, err := newQuery(&view, caller, req.GetTenant(), "", adminv1.JobFilter_builder{AllTenants: req.GetTenant() == ""}.Build())
	if err != nil {
		return nil, err
	}
	if req.GetLimit() < 0 {
		return nil, badField("limit", strconv.Itoa(int(req.GetLimit())), "must not be negative")
	}
	sheets, at := one.sheets(q, false)
	jobs, counts := q.pick(sheets)
	jobs = slices.DeleteFunc(jobs, func(e *entry) bool { return !e.job.GetStatus().GetSummary().GetNeedsPerson() })
	bySeverity := order{key: orderKeys["severity"]}
	bySeverity.sort(jobs)
	worst, _ := bySeverity.page(jobs, nil, min(cmp.Or(int(req.GetLimit()), overviewJobs), maxPage))
	var clusters []*adminv1.Cluster
	for _, c := range view.Clusters() {
		if c.State != store.ClusterRemoved && sees(caller, c) && (q.tenant == "" || c.Serves(q.tenant)) {
			clusters = append(clusters, one.showClusterTo(caller, &view, c))
		}
	}
	resp := adminv1.GetOverviewResponse_builder{
		Jobs: one.showAll(ctx, worst, true), JobCounts: counts, ClusterCounts: countClusters(clusters), Tenants: clamp(len(sheets)),
		WatchToken: s.boards.token(at),
	}
	var scopes []string
	if req.GetTenant() == "" {
		scopes = append(scopes, access.Hub)
	}
	for _, sheet := range sheets {
		scopes = append(scopes, sheet.tenant)
		resp.FailoverObstacles = append(resp.FailoverObstacles, s.failoverObstacles(ctx, &view, sheet.tenant, true)...)
	}
	resp.ExpiringCredentials, resp.ExpiringCredentialCount = s.expiringCredentials(caller, scopes)
	resp.FailoverObstacles = resp.FailoverObstacles[:min(len(resp.FailoverObstacles), overviewJobs)]
	clusters = slices.DeleteFunc(clusters, func(c *adminv1.Cluster) bool { return c.GetState() != store.ClusterJoined || c.GetMessage() == "" })
	slices.SortStableFunc(clusters, func(a, b *adminv1.Cluster) int { return cmp.Compare(b.GetRows(), a.GetRows()) })
	resp.Clusters = clusters[:min(len(clusters), overviewClusters)]

	return resp.Build(), nil
}

func countClusters(clusters []*adminv1.Cluster) *adminv1.ClusterCounts {
	n := adminv1.ClusterCounts_builder{Total: clamp(len(clusters))}
	for _, c := range clusters {
		if c.GetConnected() {
			n.Connected++
			n.MemoryTotal += c.GetMemoryTotal()
			n.MemoryUsed += c.GetMemoryUsed()
		}
		if c.GetState() == store.ClusterInvited {
			n.Invited++
		}
		if c.GetCordoned() {
			n.Cordoned++
		}
	}

	return n.Build()
}
