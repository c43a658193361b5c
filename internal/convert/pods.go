package convert

import "github.com/waterwheel-io/waterwheel/flink"

// operatorsAccount is the account that the operator's chart creates, for Flink's own needs.
const operatorsAccount = "flink"

const tenantsAccount = "the job runs as its tenant's account. For other cloud permissions set spec.serviceAccount"

// serviceAccount carries over an account that was chosen for the job.
func (c *conversion) serviceAccount() {
	spec := c.cluster.get("spec")
	for _, n := range []*node{spec.get("serviceAccount"), spec.get("podTemplate", "spec", "serviceAccountName")} {
		switch name := n.value(); {
		case name == "" || name == operatorsAccount:
		case c.Spec.ServiceAccount == "":
			c.text("spec.serviceAccount", n, &c.Spec.ServiceAccount)
			c.note("spec.serviceAccount", n, "the cluster's owner must list it in tenants[].serviceAccounts of the agent's chart")
		default:
			c.explain(n, "spec.serviceAccount replaces it")
		}
	}
}

// disk carries over the ephemeral storage of TaskManagers. The operator reads it as Kubernetes does.
func (c *conversion) disk() {
	n := c.cluster.get("spec", "taskManager")
	for _, size := range []*node{
		n.get("resource", "ephemeralStorage"), n.get("resources", "limits", "ephemeral-storage"), n.get("resources", "requests", "ephemeral-storage"),
	} {
		if c.Spec.TaskManager.Disk == "" {
			c.text(flink.FieldTaskManagerDisk, size, &c.Spec.TaskManager.Disk)
		} else if size != nil {
			c.explain(size, "a TaskManager requests "+flink.FieldTaskManagerDisk+", which is also its limit")
		}
	}
}
