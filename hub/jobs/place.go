package jobs

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Chooser finds a cluster for a job whose spec leaves that to the hub. at is the uid of the one that has it, if any. against says
// why there is none.
type Chooser func(t *store.Txn, j flink.Job, at string) (c store.Cluster, against string)

// home is the cluster that a job belongs to by its spec. One that is there already stays as long as the spec allows it. have is
// the job as the hub has it, zero for a new one.
func (s *Service) home(t *store.Txn, want flink.Job, have store.Job) (c store.Cluster, faults []flink.Fault) {
	add := func(field, value, remedy string) {
		faults = append(faults, flink.Fault{Field: field, Value: value, Remedy: remedy})
	}
	if _, ok := t.Tenant(want.Tenant); !ok && want.Tenant != "" {
		var names []string
		for _, tenant := range t.Tenants() {
			names = append(names, tenant.Name)
		}
		add("metadata.tenant", want.Tenant, "no such tenant"+flink.Meant(want.Tenant, names)+": create it first, with `waterwheel tenant create "+want.Tenant+"`, or use another")
	}
	holder := holderOf(t, have)
	gone := command.IsRemoved(holder)
	name := want.Spec.Cluster
	switch {
	case want.Spec.Placed() && holder.UID != "" && !gone && placedAt(holder, want.Spec.Placement):
		return holder, faults
	case want.Spec.Placed():
		c, against := s.choose(t, want, holder.UID)
		if against != "" {
			add("spec.placement", "", against)
		}
		return c, faults
	case name == "":
		return holder, faults // Validate says that it is required
	case holder.UID != "" && holder.Name == name && !gone:
		return holder, faults // also where another cluster took the name since
	}
	clusters := seenBy(t, want.Tenant)
	c, ok := clusters.ClusterByName(name)
	switch remedy := cmp.Or(takesNone(c, flink.Placement{}), s.unserved(c, want.Tenant)); {
	case !ok && gone && holder.Name == name:
		add("spec.cluster", name, "the job's cluster was removed: name another one, and the job continues there from its newest snapshot")
	case !ok:
		add("spec.cluster", name, clusterRemedy(clusters, name))
	case c.Banned:
		add("spec.cluster", name, "the cluster is banned: use another")
	case c.State == store.ClusterInvited && holder.UID == "": // the job waits for it
	case remedy != "":
		add("spec.cluster", name, remedy)
	case holder.UID != "" && stillThere(t, have, c):
		add("spec.cluster", name, command.CleansUp)
	}
	return c, faults
}

func (s *Service) choose(t *store.Txn, want flink.Job, at string) (store.Cluster, string) {
	if s.Choose == nil {
		return store.Cluster{}, "this hub chooses no clusters: set spec.cluster"
	}
	return s.Choose(t, want, at)
}

// holderOf is the cluster that has a job, which may have been removed; zero: the job is new.
func holderOf(t *store.Txn, have store.Job) store.Cluster {
	if have.UID == "" {
		return store.Cluster{}
	}
	a, _ := t.Assignment(have.UID)
	c, _ := t.Cluster(a.ClusterUID)
	return c
}

func placedAt(c store.Cluster, p flink.Placement) bool {
	c.Cordoned = false // who is there stays
	return c.State == store.ClusterInvited || takesNone(c, p) == ""
}

// clusterRemedy says the same of a cluster that is closed to the tenant as of one that does not exist.
func clusterRemedy(v tenantView, name string) string {
	var names []string
	owned := false
	for _, c := range v.clusterReader.Clusters() {
		owned = owned || !c.Open()
		switch {
		case !c.Serves(v.tenant):
		case c.State != store.ClusterRemoved:
			names = append(names, c.Name)
		case c.Name == name:
			return "the cluster was removed: invite it again, or use another"
		}
	}
	switch {
	case owned:
		return "tenant " + v.tenant + " has no such cluster" + flink.Meant(name, names) + ": see `waterwheel get clusters`"
	case len(names) == 0:
		return "no such cluster: there are none; add one with `waterwheel cluster invite NAME`"
	}
	return "no such cluster" + flink.Meant(name, names)
}
