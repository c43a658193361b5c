package store

import "slices"

// Open reports whether the cluster has no list of tenants.
func (c Cluster) Open() bool { return len(c.Tenants) == 0 }

// OwnedBy reports whether the cluster's list names the tenant.
func (c Cluster) OwnedBy(tenant string) bool { return slices.Contains(c.Tenants, tenant) }

// Serves reports whether jobs of the tenant may be in the cluster: it is the tenant's own, or open.
func (c Cluster) Serves(tenant string) bool { return c.Open() || c.OwnedBy(tenant) }
