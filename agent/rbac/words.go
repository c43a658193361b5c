package rbac

import (
	"fmt"
	"strings"
)

// Installation is where an agent stands and works.
type Installation struct {
	Namespace string
	Tenants   []TenantPlace
	Logs      bool // the owner allows logs
	// Accounts are the ServiceAccounts that the owner lists for jobs, by namespace.
	Accounts map[string][]string
}

// TenantPlace is a tenant and its namespace.
type TenantPlace struct {
	Name, Namespace string
}

// Example is an installation with speaking names, for whoever asks before there is one.
func Example() Installation {
	return Installation{Namespace: "NAMESPACE", Tenants: []TenantPlace{{Name: "TENANT", Namespace: "TENANT-NAMESPACE"}}}
}

// Words say what an installation may do: one line for each grant, with its reason.
func Words(at Installation) string {
	var places []string
	for _, t := range at.Tenants {
		places = append(places, fmt.Sprintf("%s (tenant %s)", t.Namespace, t.Name))
	}
	tenants := strings.Join(places, ", ")
	if tenants == "" {
		tenants = "none yet"
	}
	var b strings.Builder
	section := func(title string, grants []Grant) {
		fmt.Fprintf(&b, "%s\n", title)
		for _, g := range grants {
			fmt.Fprintf(&b, "  %s\n", g)
		}
		b.WriteString("\n")
	}
	section(fmt.Sprintf("The agent (%s) in its own namespace, %s, may", Agent, at.Namespace), Of(Agent, Own))
	inTenants, logs := Of(Agent, Tenant), "no logs, "
	if at.Logs {
		inTenants, logs = append(inTenants, Logs()), ""
	}
	section("The agent in the namespaces of tenants, "+tenants+", may", inTenants)
	section(fmt.Sprintf("JobManagers (%s) there may", JobManager), Of(JobManager, Tenant))
	section(fmt.Sprintf("TaskManagers (%s) there may", TaskManager), Of(TaskManager, Tenant))
	for _, t := range at.Tenants {
		if names := at.Accounts[t.Namespace]; len(names) > 0 {
			title := fmt.Sprintf("In %s, the accounts that jobs may name have these permissions too, and the agent may", t.Namespace)
			section(title, []Grant{JobAccounts(names)})
		}
	}
	b.WriteString(`Nothing else: no ClusterRole, no other namespace, no nodes, no volumes, no exec, ` + logs + `no creation of pods. Like every
account, the agent may also ask the API server which APIs it serves and which permissions the agent has.

Note: an account that may create Deployments in a namespace can run any image that admission allows there, as any account
of the namespace, with any of its Secrets mounted. An account that may delete NetworkPolicies is not restricted by them.
Therefore give each tenant a namespace with nothing but its jobs, and give the agent a namespace of its own.
`)

	return b.String()
}

// String is the grant in one line.
func (g Grant) String() string {
	what := g.Resource
	if g.Group != "" {
		what += "." + g.Group
		if kind, sub, ok := strings.Cut(g.Resource, "/"); ok {
			what = kind + "." + g.Group + "/" + sub
		}
	}
	if len(g.Names) > 0 {
		what += " " + strings.Join(g.Names, ", ")
	}

	return fmt.Sprintf("%s: %s  (%s)", what, strings.Join(g.Verbs, ", "), g.Why)
}
