package policy

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Owner is all that the owner of a cluster has decided about jobs. The agent reports it to the hub.
type Owner struct {
	Lists

	Kubernetes  bool // the settings are values of the agent's chart
	Allow       Allowed
	OwnImages   []string          // that the cluster gives to jobs
	Root        string            // of the state storage
	TenantRoots map[string]string // of the tenants that have their own

	ServiceAccounts map[string][]string // that jobs may name, by tenant
	MaxDisk         string              // of a TaskManager; empty: any size

	FailureTexts  string // masked, class or none
	Logs, FlinkUI bool   // callers of the hub may read them
	Rows          bool   `json:",omitzero"` // they may try SQL, and see its rows

	Window        string // see ParseWindow
	NoWeeklyCheck bool   // the hub starts no rehearsal by itself
}

// For is the policy for the jobs of a tenant.
func (o Owner) For(tenant string) Policy {
	p := Policy{Lists: o.Lists, Source: "configuration", OwnImages: o.OwnImages, OwnRoot: cmp.Or(o.TenantRoots[tenant], o.Root), Tenant: tenant}
	p.Also = CheckOnHost
	if o.Kubernetes {
		pods := Pods{ServiceAccounts: o.ServiceAccounts[tenant], MaxDisk: o.MaxDisk}
		p.Source, p.Also = "chart", func(s flink.Spec) error { return cmp.Or(o.Allow.CheckSpec(s), pods.CheckSpec(s)) }
	}
	return p
}

// WithoutLogins allows the same, without the logins and queries of web addresses. A list that allows everything is nil.
func (l Lists) WithoutLogins() Lists {
	return l.mapped(func(list []string) []string {
		list = slices.Clone(list)
		for i, entry := range list {
			scheme, _, _ := strings.Cut(strings.ToLower(entry), ":")
			if _, isWeb := defaultPort[scheme]; isWeb && isAddressEntry(entry) {
				list[i], _ = canonical(entry)
			}
		}
		return list
	})
}

// Hiding leaves out the entries that concern some tenants: their accounts, those in their state roots, and those with their name in the path.
func (o Owner) Hiding(tenants []string) Owner {
	concerns := func(entry string) bool {
		path := strings.Split(entry, "/")[1:]
		return slices.ContainsFunc(tenants, func(tenant string) bool {
			root := o.TenantRoots[tenant]
			return slices.Contains(path, tenant) || root != "" && below(entry, root)
		})
	}
	o.Lists = o.mapped(func(list []string) []string { return slices.DeleteFunc(slices.Clone(list), concerns) })
	o.ServiceAccounts = maps.Clone(o.ServiceAccounts)
	maps.DeleteFunc(o.ServiceAccounts, func(tenant string, _ []string) bool { return slices.Contains(tenants, tenant) })
	return o
}

// mapped changes each list that limits something.
func (l Lists) mapped(change func([]string) []string) Lists {
	each := func(list []string) []string {
		if !limits(list) {
			return nil
		}
		return change(list)
	}
	return Lists{Images: each(l.Images), Jars: each(l.Jars), StateRoots: each(l.StateRoots)}
}
