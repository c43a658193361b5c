package hub

import (
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/figures"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// newFigures keeps what agents measure, and exports it.
func (h *Hub) newFigures(registry prometheus.Registerer) *figures.Keep {
	measured := figures.New(func(uid string) bool {
		view := h.store.View()
		_, ok := view.Job(uid)

		return ok
	})
	measured.Status = func(uid string) flink.Status {
		_, status := h.liveStatus(h.store.View(), uid)

		return status
	}
	registry.MustRegister(figures.Export{Keep: measured, Called: h.called, MaxJobs: h.cfg.Metrics.MaxJobs})

	return measured
}

// called is how /metrics names a job.
func (h *Hub) called(uid, clusterUID string) (figures.Name, bool) {
	view := h.store.View()
	j, ok := view.Job(uid)
	c, _ := view.Cluster(clusterUID)

	return figures.Name{Tenant: j.Tenant, Job: j.Name, Cluster: c.Name}, ok
}

func (h *Hub) connected(c store.Cluster) bool {
	return admin.Freshness(c, h.session(c.UID), time.Now()) == admin.Live
}

// liveStatus is a job's cluster and what that says of it. The status is zero if it may be out of date.
func (h *Hub) liveStatus(view store.View, uid string) (store.Cluster, flink.Status) {
	a, _ := view.Assignment(uid)
	c, _ := view.Cluster(a.ClusterUID)
	if c.State != store.ClusterInvited && !h.connected(c) {
		return c, flink.Status{}
	}
	row, _ := h.store.Status(uid)
	if j, _ := view.Job(uid); j.Unclear != "" || row.Term < a.Term || row.Status.State == "" {
		return c, flink.Status{State: flink.Pending}
	}

	return c, row.Status
}

// exportHealth exports the state of jobs and clusters, as an API with that configuration reports it.
func (h *Hub) exportHealth(registry prometheus.Registerer, api admin.Config) {
	registry.MustRegister(agentMetrics{h})
	registry.MustRegister(figures.Health{
		Jobs: func(yield func(figures.Job) bool) { h.eachJob(api, yield) }, Clusters: h.eachCluster, MaxJobs: h.cfg.Metrics.MaxJobs,
		DeletedSlots: h.eachDeletedWithSlots,
	})
}

func (h *Hub) eachDeletedWithSlots(yield func(figures.Name, int) bool) {
	view := h.store.View()
	counts := map[figures.Name]int{} // several deleted jobs can have one name
	for _, tenant := range view.Tenants() {
		for uid, slots := range h.store.SlotsOfDeletedJobs(&view, tenant.Name) {
			if d, _ := view.DeletedJob(uid); len(slots) > 0 {
				counts[figures.Name{Tenant: d.Tenant, Job: d.Name, Cluster: d.Cluster}] += len(slots)
			}
		}
	}
	maps.All(counts)(yield)
}

func (h *Hub) eachJob(api admin.Config, yield func(figures.Job) bool) {
	view := h.store.View()
	reportOf := admin.Reports(api, &view)
	for _, tenant := range view.Tenants() {
		for _, j := range view.Jobs(tenant.Name, "", 0) {
			c, status := h.liveStatus(view, j.UID)
			r, _ := reportOf(j)
			status = api.Claims.WithShared(j, status)
			status.Findings = status.ShownFindings(j.Annotations, j.Acknowledged, time.Now())
			if !yield(figures.Job{
				Reason: r.Reason, Severity: r.Severity, Cost: h.store.Cost(j, c.UID),
				Tenant: j.Tenant, Job: j.Name, Cluster: c.Name, Status: fallback.Shown(j.Job, status),
				Wanted: !j.Deleting && j.Spec.State != flink.StateSuspended, MaxLag: j.Spec.Autoscale.LagLimit(),
			}) {
				return
			}
		}
	}
}

func (h *Hub) eachCluster(yield func(string, bool) bool) {
	for _, c := range h.store.View().Clusters() {
		if c.State == store.ClusterJoined && !yield(c.Name, h.connected(c)) {
			return
		}
	}
}
