package store

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hashicorp/go-memdb"

	"github.com/waterwheel-io/waterwheel/flink"
)

// View is the rows as they were at one revision. It never changes, costs nothing to keep for a moment, and may be used
// from any goroutine. Its values share memory with the store: read them, never change them.
type View struct{ reads }

// reads are the read methods, over a snapshot (View) or over a write that is under way (Txn).
type reads struct {
	txn   *memdb.Txn
	head  Revision
	epoch Epoch
}

func readsOf(txn *memdb.Txn, h *head) reads {
	return reads{txn: txn, head: h.revision, epoch: h.epoch()}
}

// has reports whether a table has a row, which it does not read.
func (r reads) has(table, key string) bool { return rowByKey(r.txn, table, key) != nil }

// Head is the newest revision in the view.
func (r reads) Head() Revision { return r.head }

// Epoch is the epoch in which the view was made.
func (r reads) Epoch() Epoch { return r.epoch }

// Admins by name: those who were given an SVID over the network.
func (r reads) Admins() []Admin { return values[Admin](rowsUnder(r.txn, tableAdmins, indexID, "")) }

// Tenants by name.
func (r reads) Tenants() []Tenant { return values[Tenant](rowsUnder(r.txn, tableTenants, indexID, "")) }

// Tenant by name.
func (r reads) Tenant(name string) (Tenant, bool) { return get[Tenant](r.txn, tableTenants, name) }

// Clusters by name, removed ones too.
func (r reads) Clusters() []Cluster {
	out := values[Cluster](rowsUnder(r.txn, tableClusters, indexID, ""))
	slices.SortFunc(out, func(a, b Cluster) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), a.CreatedAt.Compare(b.CreatedAt), strings.Compare(a.UID, b.UID))
	})
	return out
}

// Cluster by uid, removed ones too.
func (r reads) Cluster(uid string) (Cluster, bool) { return get[Cluster](r.txn, tableClusters, uid) }

// ClusterByName finds the cluster that has the name now; a removed one has given it up.
func (r reads) ClusterByName(name string) (Cluster, bool) {
	return first[Cluster](rowsUnder(r.txn, tableClusters, indexName, prefix(name)))
}

// Token by the hex SHA-256 of the token.
func (r reads) Token(hash string) (Token, bool) { return get[Token](r.txn, tableTokens, hash) }

// TokensOf lists a cluster's tokens.
func (r reads) TokensOf(clusterUID string) []Token {
	return values[Token](rowsUnder(r.txn, tableTokens, indexCluster, prefix(clusterUID)))
}

// Job by uid.
func (r reads) Job(uid string) (Job, bool) { return get[Job](r.txn, tableJobs, uid) }

// JobByName finds the job that has the name now, also while it is being deleted.
func (r reads) JobByName(tenant, name string) (Job, bool) {
	return first[Job](rowsUnder(r.txn, tableJobs, indexName, prefix(tenant, name)))
}

// Jobs lists a tenant's jobs by name, those after afterName, at most limit of them (0: all).
func (r reads) Jobs(tenant, afterName string, limit int) (out []Job) {
	for j := range rowsFrom(r.txn, tableJobs, indexName, tenant, keysUnder(key(tenant, afterName)).to) {
		if out = append(out, valueOf[Job](j)); len(out) == limit {
			break
		}
	}
	return out
}

// CountJobs is how many jobs a tenant has.
func (r reads) CountJobs(tenant string) int {
	return count(rowsUnder(r.txn, tableJobs, indexName, prefix(tenant)))
}

// CountJobsOf is how many jobs are assigned to a cluster.
func (r reads) CountJobsOf(clusterUID string) int {
	return count(rowsUnder(r.txn, tableAssignments, indexCluster, prefix(clusterUID)))
}

// Moving lists the jobs that moved, wait for a failover, or that another cluster was checked for: of many jobs, few.
func (r reads) Moving() []Job { return r.jobsIn(indexMoving) }

// Placed lists the jobs whose cluster the hub chooses.
func (r reads) Placed() []Job { return r.jobsIn(indexPlaced) }

func (r reads) jobsIn(index string) []Job { return values[Job](rowsUnder(r.txn, tableJobs, index, "")) }

// JobsOf lists the uids of the jobs that are assigned to a cluster.
func (r reads) JobsOf(clusterUID string) (uids []string) {
	for a := range rowsUnder(r.txn, tableAssignments, indexCluster, prefix(clusterUID)) {
		uids = append(uids, a.key)
	}
	return uids
}

// JobNamesOf lists the names of a tenant's jobs that are assigned to a cluster, in no order. It decodes none of them.
func (r reads) JobNamesOf(clusterUID, tenant string) (names []string) {
	for _, uid := range r.JobsOf(clusterUID) {
		if j := rowByKey(r.txn, tableJobs, uid); j != nil && j.owner == tenant {
			names = append(names, j.name)
		}
	}
	return names
}

// Assignment of a job.
func (r reads) Assignment(jobUID string) (flink.Assignment, bool) {
	return get[flink.Assignment](r.txn, tableAssignments, jobUID)
}

// Order is what a cluster is told about a job, a tombstone too.
func (r reads) Order(clusterUID, uid string) (FeedRow, bool) {
	order := rowByKey(r.txn, tableOrders, key(clusterUID, uid))
	if order == nil {
		return FeedRow{}, false
	}
	return orderOf(order), true
}
