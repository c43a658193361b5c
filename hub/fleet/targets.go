package fleet

import (
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// FailoverTargets gives, by the uid of each cluster, the tenants whose jobs can fail over to it.
func (f *Fleet) FailoverTargets() map[string][]string {
	targets := map[string][]string{}
	for uid, tenants := range f.FailoverVersions() {
		targets[uid] = slices.Sorted(maps.Keys(tenants))
	}
	return targets
}

// FailoverVersions gives, by the uid of each cluster and by tenant, the Flink versions of the jobs that can fail over to it.
func (f *Fleet) FailoverVersions() map[string]map[string][]string {
	view := f.Store.View()
	world, versions := place.New(f.clusters(&view), nil), map[string]map[string][]string{}
	for _, holder := range view.Clusters() {
		for _, jobUID := range view.JobsOf(holder.UID) {
			j, _ := view.Job(jobUID)
			for _, uid := range targetsOf(&view, world, j, holder.UID) {
				if j.Deleting || uid == holder.UID || slices.Contains(versions[uid][j.Tenant], j.Spec.FlinkVersion) {
					continue
				}
				if versions[uid] == nil {
					versions[uid] = map[string][]string{}
				}
				versions[uid][j.Tenant] = append(versions[uid][j.Tenant], j.Spec.FlinkVersion)
			}
		}
	}
	return versions
}

// targetsOf lists the clusters that were checked for a job, and those that the hub could choose for it now.
func targetsOf(r reader, world *place.World, j store.Job, at string) (clusterUIDs []string) {
	for _, home := range j.Homes {
		clusterUIDs = append(clusterUIDs, home.ClusterUID)
	}
	if !j.Spec.Placed() && !j.Spec.Failover.Auto() {
		return clusterUIDs
	}
	p := placeable(r, j, at)
	p.Pinned, p.Memory = false, 0 // a target that is full is one still
	for _, name := range candidates(world, p) {
		c, _ := r.ClusterByName(name)
		clusterUIDs = append(clusterUIDs, c.UID)
	}
	return clusterUIDs
}
