package convert

import (
	"slices"
	"strings"
)

// elsewhere says what to do instead about fields that a job does not have. A field stands for all below it.
var elsewhere = map[string]string{
	"apiVersion":                "",
	"kind":                      "",
	"status":                    "the operator wrote it",
	"metadata.namespace":        "the job's tenant decides its namespace: see tenants of the agent's chart",
	"spec.imagePullPolicy":      "set flink.imagePullPolicy of the agent's chart",
	"spec.serviceAccount":       tenantsAccount,
	"spec.mode":                 "the agent starts JobManager and TaskManagers itself",
	"spec.ingress":              "Waterwheel creates no ingress: `waterwheel describe job NAME` prints the command that opens the Flink UI",
	"spec.logConfiguration":     "Waterwheel configures where logs go. Set levels in spec.logLevels",
	"spec.restartNonce":         "use `waterwheel restart NAME`",
	"spec.jobManager.replicas":  "a shared Flink has one JobManager. If it fails, each job continues from its newest checkpoint",
	"spec.taskManager.replicas": "the number of TaskManagers follows from spec.parallelism and spec.taskManager.slots",
	"spec.jobManager.resource.ephemeralStorage": "a JobManager has up to 10Gi in /tmp",
	"spec.job.savepointTriggerNonce":            "use `waterwheel snapshot create NAME`",
	"spec.job.checkpointTriggerNonce":           "use `waterwheel snapshot create NAME`",
	"spec.job.savepointRedeployNonce":           "use `waterwheel restart NAME --from PATH`",
	"spec.job.autoscalerResetNonce":             "use `waterwheel decisions undo NAME`",

	"metadata.uid": byKubernetes, "metadata.resourceVersion": byKubernetes, "metadata.generation": byKubernetes,
	"metadata.creationTimestamp": byKubernetes, "metadata.managedFields": byKubernetes, "metadata.selfLink": byKubernetes,
	"metadata.finalizers": byKubernetes, "metadata.ownerReferences": byKubernetes, "metadata.deletionTimestamp": byKubernetes,
	"metadata.deletionGracePeriodSeconds": byKubernetes,
}

const byKubernetes = "Kubernetes and its controllers use it"

// inPods is elsewhere for pod templates. CHART stands for the values of the agent's chart that take the place of the template.
//
//nolint:gosec // these are names of fields
var inPods = map[string]string{
	"apiVersion": "", "kind": "",
	"metadata.name":                      "it has no effect on pods",
	"metadata.labels":                    "add them to CHART",
	"metadata.annotations":               "add them to CHART",
	"spec.initContainers":                "add them to CHART",
	"spec.volumes":                       "add them to CHART",
	"spec.nodeSelector":                  "add it to CHART",
	"spec.tolerations":                   "add them to CHART",
	"spec.affinity":                      "add it to CHART",
	"spec.priorityClassName":             "add it to CHART",
	"spec.imagePullSecrets":              "set tenants[].imagePullSecrets of the agent's chart",
	"spec.serviceAccount":                tenantsAccount,
	"spec.serviceAccountName":            tenantsAccount,
	"spec.securityContext":               "pods of jobs satisfy the restricted standard of Kubernetes, as user 9999",
	"spec.terminationGracePeriodSeconds": "pods of jobs get 60 s to stop",
	"spec.containers.name":               "",
	"spec.containers.env":                "add it to CHART, container PROCESS",
	"spec.containers.envFrom":            "add it to CHART, container PROCESS",
	"spec.containers.volumeMounts":       "add them to CHART, container PROCESS",
	"spec.containers.resources":          "set spec.jobManager and spec.taskManager of the job",
	"spec.containers.image":              "set spec.image of the job",
	"spec.containers":                    "the agent decides it for Flink's own container",
	"spec":                               "if the pods need it, try it in CHART",
	"metadata":                           "it has no effect on pods",
}

// mainContainer is Flink's own in a pod template. All others are sidecars.
const mainContainer = "flink-main-container"

// templates are the pod templates of a FlinkDeployment, and what takes their place.
var templates = []struct{ path, chart, process string }{
	{"spec.podTemplate", "podTemplate.jobManager and podTemplate.taskManager of the agent's chart", "jobmanager and taskmanager"},
	{"spec.jobManager.podTemplate", "podTemplate.jobManager of the agent's chart", "jobmanager"},
	{"spec.taskManager.podTemplate", "podTemplate.taskManager of the agent's chart", "taskmanager"},
}

// rest adds a note for all that no other part of the conversion looked at.
func (c *conversion) rest(n *node) {
	if n == nil || c.seen[n] {
		return
	}
	for _, t := range templates {
		if n.path == t.path && !n.leaf && !n.list {
			c.pod(n, n.path+".", strings.NewReplacer("CHART", t.chart, "PROCESS", t.process))
			return
		}
	}
	if text, known := elsewhere[n.path]; known {
		c.explain(n, text)
		return
	}
	if n.leaf {
		c.explain(n, "is not known to `waterwheel convert`, and not in the job")
		return
	}
	for _, kid := range n.kids {
		c.rest(kid)
	}
}

// explain adds a note about a value and all below it. Without a text there is nothing to say: each object has it. What has to
// be added elsewhere is for a person to do, because pods may not start without it.
func (c *conversion) explain(n *node, text string) {
	c.seen[n] = true
	if text != "" {
		c.tell("", n, n.name(), text, strings.HasPrefix(text, "add ") || strings.HasPrefix(text, "set tenants[]"))
	}
}

// pod is rest for a pod template.
func (c *conversion) pod(n *node, template string, chart *strings.Replacer) {
	for _, kid := range n.kids {
		path := strings.TrimPrefix(kid.path, template)
		switch text, known := inPods[path]; {
		case c.seen[kid]:
		case path == "spec.containers" && kid.list:
			c.containers(kid, chart)
		case known && path != "spec" && path != "metadata":
			c.remaining(kid, chart.Replace(text))
		case kid.leaf || strings.Count(path, ".") > 0:
			group, _, _ := strings.Cut(path, ".")
			c.explain(kid, chart.Replace(inPods[group]))
			if inPods[group] == "" {
				c.note("", kid, "is no field of a pod template")
			}
		default:
			c.pod(kid, template, chart)
		}
	}
}

// remaining explains a value, or those of its elements that are not in the job.
func (c *conversion) remaining(n *node, text string) {
	if c.seen[n] {
		return
	}
	if !slices.ContainsFunc(n.elements(), func(item *node) bool { return c.seen[item] }) {
		c.explain(n, text)
		return
	}
	for _, item := range n.kids {
		if !c.seen[item] {
			c.explain(item, text)
		}
	}
}

func (c *conversion) containers(list *node, chart *strings.Replacer) {
	for _, container := range list.kids {
		if c.seen[container] {
			continue
		}
		if name := container.get("name").value(); name != mainContainer {
			c.explain(container, chart.Replace("add this sidecar to CHART"))
			continue
		}
		for _, field := range container.kids {
			text, known := inPods["spec.containers."+field.key]
			if !known {
				text = inPods["spec.containers"]
			}
			c.remaining(field, chart.Replace(text))
		}
	}
}
