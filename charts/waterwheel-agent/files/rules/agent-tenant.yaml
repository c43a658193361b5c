# Written from the table in agent/rbac by `go test ./agent/rbac -update`; do not edit.
# JobManager and TaskManagers of each run; the agent cannot create pods directly
- apiGroups: ["apps"]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
# the REST API of each run, and <job>-rest for the current run
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
# Flink's configuration of each run; and Flink's high availability data, to read the path of the newest checkpoint and to clean up after a run
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
# only the agent reaches the REST API of a run, and only the run's own pods reach its other ports
- apiGroups: ["networking.k8s.io"]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# keys of each run's REST API; the agent cannot read, list, change or delete Secrets here
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
# to report why a process does not start, restarts or was killed
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
# to lower the CPU that a quiet job reserves, and to raise it again; without it, reservations stay fixed
- apiGroups: [""]
  resources: [pods/resize]
  verbs: [patch]
# the same, for causes that only events show: scheduling, quota, mounts
- apiGroups: [""]
  resources: [events]
  verbs: [list]
# to check whether the quota has room for the next run beside the current one
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [get, list, watch]
# to check whether pods may have a CPU limit above their request
- apiGroups: [""]
  resources: [limitranges]
  verbs: [list]
# to report a missing account that the pods need
- apiGroups: [""]
  resources: [serviceaccounts]
  resourceNames: [waterwheel-jobmanager, waterwheel-taskmanager]
  verbs: [get]
