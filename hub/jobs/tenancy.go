package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// The store refuses each order for a cluster that does not serve the job's tenant. What is here only makes the refusal early and
// clear, and keeps the names of such clusters out of it.

// Site is what the agent of a cluster last said about it. The zero Site is that of an agent that has said nothing.
type Site struct {
	StateRoot string
	Tenants   flink.Served
}

func (s *Service) site(clusterUID string) Site {
	if s.Site == nil {
		return Site{}
	}
	return s.Site(clusterUID)
}

// tenantView is a reader in which the clusters that are closed to a tenant have no name.
type tenantView struct {
	clusterReader
	tenant string
}

func seenBy(r clusterReader, tenant string) tenantView { return tenantView{r, tenant} }

func (v tenantView) ClusterByName(name string) (store.Cluster, bool) {
	if c, ok := v.clusterReader.ClusterByName(name); ok && c.Serves(v.tenant) {
		return c, true
	}
	return store.Cluster{}, false
}

func (v tenantView) Clusters() []store.Cluster {
	return slices.DeleteFunc(v.clusterReader.Clusters(), func(c store.Cluster) bool { return !c.Serves(v.tenant) })
}

// unserved says that the agent of a cluster would refuse a tenant's job; empty: it would not, or that is not known.
func (s *Service) unserved(c store.Cluster, tenant string) string {
	if s.site(c.UID).Tenants.Has(tenant) {
		return ""
	}
	return fmt.Sprintf("its agent does not serve tenant %s: the cluster's owner has to add it to `tenants` in the agent's chart or configuration", tenant)
}

// border keeps a tenant's job in a cluster from the state of other tenants.
func (s *Service) border(t *store.Txn, tenant, clusterUID string) flink.Border {
	return flink.Border{Tenant: tenant, Root: s.site(clusterUID).StateRoot, IsTenant: func(name string) bool {
		_, ok := t.Tenant(name)
		return ok
	}}
}

// tenantsChange is a change of the tenants that own a cluster.
type tenantsChange struct {
	Add, Remove []string
	Open        bool // the cluster is to have no list
}

// applyTo is the list that follows from a change. Only Open empties it: taking a tenant off must not let all others in.
func (c tenantsChange) applyTo(cluster store.Cluster) ([]string, error) {
	invalid := func(field string, values []string, remedy string) ([]string, error) {
		return nil, &Invalid{Faults: []flink.Fault{{Field: field, Value: strings.Join(values[:min(len(values), 5)], ","), Remedy: remedy}}}
	}
	switch named := slices.Concat(c.Add, c.Remove); {
	case c.Open && len(named) > 0:
		return invalid("open", []string{"true"}, "must not be set together with add or remove")
	case c.Open:
		return nil, nil
	case len(named) > 2*store.MaxClusterTenants:
		return invalid("tenants", named, fmt.Sprintf("must be at most %d tenants", store.MaxClusterTenants))
	}
	for _, name := range c.Remove {
		switch {
		case slices.Contains(c.Add, name):
			return invalid("remove", []string{name}, "must not be in add too")
		case cluster.Open():
			return invalid("remove", []string{name}, "the cluster has no tenants: add those that are to own it")
		case !cluster.OwnedBy(name):
			return invalid("remove", []string{name}, "is not a tenant of the cluster, which has "+strings.Join(cluster.Tenants, ", "))
		}
	}
	list := slices.DeleteFunc(slices.Concat(cluster.Tenants, c.Add), func(name string) bool { return slices.Contains(c.Remove, name) })
	if len(list) == 0 && !cluster.Open() {
		return invalid("remove", c.Remove, "without tenants, admins of the hub could put the jobs of any tenant there: add another tenant, remove the cluster, or use --open")
	}
	return list, nil
}

// SetClusterTenants changes which tenants own a cluster. It is refused while the cluster has jobs of a tenant that it would no longer
// serve.
func (s *Service) SetClusterTenants(ctx context.Context, who, name string, add, remove []string, open bool) (store.Cluster, error) {
	var out store.Cluster // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "cluster.tenants", Object: name}, func(t *store.Txn) error {
		c, ok := t.ClusterByName(name)
		if !ok {
			return ErrNoCluster
		}
		if err := notAwaited(c); err != nil { // it may have jobs that the hub does not know yet
			return err
		}
		list, err := tenantsChange{add, remove, open}.applyTo(c)
		if err != nil {
			return err
		}
		out, err = t.ChangeTenants(c, list)
		t.Note(fmt.Sprintf("tenants %v, were %v", out.Tenants, c.Tenants))
		return err
	})
	if err != nil {
		return store.Cluster{}, fmt.Errorf("cluster %s: %w", name, err)
	}
	return out, nil
}
