package rbac

// Holder is who has a grant: a ServiceAccount, and the Roles of the same name that give it its grants.
type Holder string

// The accounts that the chart makes.
const (
	Agent       Holder = "waterwheel-agent"       // in the agent's namespace
	JobManager  Holder = "waterwheel-jobmanager"  // in each tenant's namespace
	TaskManager Holder = "waterwheel-taskmanager" // in each tenant's namespace
)

// Place is where a grant holds.
type Place string

// The places.
const (
	Own    Place = "own"    // the agent's namespace
	Tenant Place = "tenant" // each namespace that a tenant was given
)

// The agent's own objects, which are all that it may touch of their kinds in its namespace.
const (
	IdentitySecret = "waterwheel-agent-identity"
	KeysSecret     = "waterwheel-agent-keys"
	JoinSecret     = "waterwheel-agent-join"
	RecordsMap     = "waterwheel-agent-records"
	ElectionLease  = "waterwheel-agent"
)

// Grant lets a holder do something with one kind of object in a place.
type Grant struct {
	Holder   Holder
	Place    Place
	Group    string // of the API; "" is the core
	Resource string
	Names    []string // of objects; none: all of the kind
	Verbs    []string
	Why      string
}

// Grants is the whole table, in the order in which people read it.
func Grants() []Grant {
	all := []string{"get", "list", "watch", "create", "patch", "delete"}
	own := func(group, resource string, names, verbs []string, why string) Grant {
		return Grant{Agent, Own, group, resource, names, verbs, why}
	}
	tenant := func(group, resource string, names, verbs []string, why string) Grant {
		return Grant{Agent, Tenant, group, resource, names, verbs, why}
	}

	return []Grant{
		own("", "secrets", []string{IdentitySecret, KeysSecret}, []string{"get", "update", "patch", "delete"},
			"the agent's certificate and key, and the master key for the keys of each run"),
		own("", "secrets", []string{JoinSecret}, []string{"get", "delete"},
			"the join token from the chart; the agent deletes it after use"),
		own("", "secrets", nil, []string{"create"},
			"creates the first two of these Secrets. Kubernetes cannot limit create to names, so the agent could create a token for any account in this namespace: keep no other accounts here"),
		own("", "configmaps", []string{RecordsMap}, []string{"get", "update", "patch", "delete"},
			"the position in the hub's stream, so that a new agent continues where the last one stopped"),
		own("", "configmaps", nil, []string{"create"},
			"creates that ConfigMap; Kubernetes cannot limit create to names"),
		own("coordination.k8s.io", "leases", []string{ElectionLease}, []string{"get", "update", "patch"},
			"only the replica that holds this lease is active"),
		own("coordination.k8s.io", "leases", nil, []string{"create"},
			"creates the lease again if it was deleted; Kubernetes cannot limit create to names"),
		own("agent.waterwheel.dev", "flinkjobs", nil, []string{"get", "list", "watch", "create", "update", "patch", "delete"},
			"one object for each job of the hub, visible with kubectl; annotate one to put the job on hold"),
		own("agent.waterwheel.dev", "flinkjobs/status", nil, []string{"get", "update", "patch"},
			"the status of each job"),

		tenant("apps", "deployments", nil, all, "JobManager and TaskManagers of each run; the agent cannot create pods directly"),
		tenant("", "services", nil, all, "the REST API of each run, and <job>-rest for the current run"),
		tenant("", "configmaps", nil, all,
			"Flink's configuration of each run; and Flink's high availability data, to read the path of the newest checkpoint and to clean up after a run"),
		tenant("networking.k8s.io", "networkpolicies", nil, all,
			"only the agent reaches the REST API of a run, and only the run's own pods reach its other ports"),
		tenant("", "secrets", nil, []string{"create"},
			"keys of each run's REST API; the agent cannot read, list, change or delete Secrets here"),
		tenant("", "pods", nil, []string{"get", "list", "watch"}, "to report why a process does not start, restarts or was killed"),
		tenant("", "pods/resize", nil, []string{"patch"}, "to lower the CPU that a quiet job reserves, and to raise it again; without it, reservations stay fixed"),
		tenant("", "events", nil, []string{"list"}, "the same, for causes that only events show: scheduling, quota, mounts"),
		tenant("", "resourcequotas", nil, []string{"get", "list", "watch"}, "to check whether the quota has room for the next run beside the current one"),
		tenant("", "limitranges", nil, []string{"list"}, "to check whether pods may have a CPU limit above their request"),
		tenant("", "serviceaccounts", []string{string(JobManager), string(TaskManager)}, []string{"get"},
			"to report a missing account that the pods need"),

		{
			JobManager, Tenant, "", "configmaps", nil,
			[]string{"get", "list", "watch", "create", "update", "patch", "delete"},
			"Flink's high availability data: leader, job graph, newest checkpoint. Without patch every restart hangs",
		},
		{TaskManager, Tenant, "", "configmaps", nil, []string{"list", "watch"}, "to find the leading JobManager"},
	}
}

// Logs is the grant that the agent gets in each tenant's namespace only if the owner allows logs. Grants lacks it.
func Logs() Grant {
	return Grant{Agent, Tenant, "", "pods/log", nil, []string{"get"}, "for `waterwheel logs`, only with inspect.logs; the agent reads only the pods of its jobs"}
}

// JobAccounts is the grant that the agent gets in a tenant's namespace for the accounts that the owner lists. Grants lacks it.
func JobAccounts(names []string) Grant {
	return Grant{Agent, Tenant, "", "serviceaccounts", names, []string{"get"}, "to report a missing account of tenants[].serviceAccounts"}
}

// Of are the grants of a holder in a place, in the table's order.
func Of(h Holder, p Place) []Grant {
	var out []Grant
	for _, g := range Grants() {
		if g.Holder == h && g.Place == p {
			out = append(out, g)
		}
	}

	return out
}
