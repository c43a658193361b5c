package store

// Successor is the cluster in which a tenant's jobs continue by themselves after their cluster was removed: the one that has joined
// with its name since. Not ok: the cluster is not removed, or a person has to say where these jobs go.
func (r reads) Successor(removed Cluster, tenant string) (Cluster, bool) {
	if removed.State != ClusterRemoved {
		return Cluster{}, false
	}
	next, _ := r.ClusterByName(removed.Name)
	// One from before the removal came back after a restore, and already has the jobs that were to continue there.
	hasJoinedSince := next.State == ClusterJoined && !next.CreatedAt.Before(removed.RemovedAt)
	// A name is no proof of the owner: an open cluster gets nothing from one that had tenants.
	staysOpen := next.Open() && removed.Open()
	isForTenant := next.OwnedBy(tenant) || staysOpen && !r.OwnsClusters(tenant)
	if !hasJoinedSince || !isForTenant {
		return Cluster{}, false
	}
	return next, true
}
