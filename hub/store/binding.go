package store

// binding leads from a SPIFFE ID to the cluster that was last invited with it. The cluster's row says whether that still holds.
type binding struct{ ClusterUID string }

// Bind makes ClusterBySPIFFEID look at this cluster for an ID.
func (t *Txn) Bind(spiffeID, clusterUID string) {
	t.put(tableBindings, spiffeID, binding{clusterUID}, nil)
}

// ClusterBySPIFFEID finds the cluster that has joined with an ID, or is invited to. A removed one has given its ID up.
func (r reads) ClusterBySPIFFEID(id string) (Cluster, bool) {
	b, bound := get[binding](r.txn, tableBindings, id)
	if !bound {
		return Cluster{}, false
	}
	c, known := r.Cluster(b.ClusterUID)
	if !known || c.State == ClusterRemoved || c.SPIFFEID != id && c.InvitedID != id {
		return Cluster{}, false
	}
	return c, true
}
