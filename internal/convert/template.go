package convert

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// What a job may say about its pods. The owner of the cluster says the rest, with the agent's chart.
var (
	podFields     = []string{"nodeSelector", "tolerations", "affinity", "topologySpreadConstraints", "initContainers"}
	volumeSources = []string{"emptyDir", "secret", "configMap", "downwardAPI", "projected"}
	ownFields     = []string{"env", "envFrom", "volumeMounts"} // of Flink's container
)

// flinkContainer is what Waterwheel calls mainContainer.
const flinkContainer = "flink"

// podTemplate carries over what is for all pods. A template for one kind of process has no counterpart in a job.
func (c *conversion) podTemplate() {
	template := c.cluster.get("spec", "podTemplate")
	if template == nil {
		template = c.twinTemplate()
	}
	metadata, spec := map[string]any{}, map[string]any{}
	for _, name := range []string{"labels", "annotations"} {
		c.carry(metadata, template.get("metadata", name))
	}
	for _, name := range podFields {
		c.carry(spec, template.get("spec", name))
	}
	var volumes, containers []any
	for _, v := range template.get("spec", "volumes").elements() {
		if jobCanHave(v) {
			c.seen[v] = true
			volumes = append(volumes, v.any())
		}
	}
	for _, container := range template.get("spec", "containers").elements() {
		switch name := container.get("name").value(); {
		case name == mainContainer:
			if own := c.flinkContainer(container); len(own) > 1 {
				containers = append(containers, own)
			}
		case name != "":
			c.seen[container] = true
			containers = append(containers, container.any())
		}
	}
	if len(volumes) > 0 {
		spec["volumes"] = volumes
	}
	if len(containers) > 0 {
		spec["containers"] = containers
	}
	whole := map[string]any{}
	if len(metadata) > 0 {
		whole["metadata"] = metadata
	}
	if len(spec) > 0 {
		whole["spec"] = spec
	}
	if len(whole) > 0 {
		c.setTemplate(whole)
		c.from["spec.podTemplate"] = template
		c.note("spec.podTemplate", template, "its Secrets and ConfigMaps must exist in the tenant's namespace. Containers run under the restricted profile of Kubernetes. If the cluster refuses something, `waterwheel why NAME` says what")
	}
}

// twinTemplate is the JobManager's template, if the TaskManagers' says the same.
func (c *conversion) twinTemplate() *node {
	jm, tm := c.cluster.get("spec", "jobManager", "podTemplate"), c.cluster.get("spec", "taskManager", "podTemplate")
	if jm == nil || tm == nil {
		return nil
	}
	for _, path := range [][]string{{"spec"}, {"metadata", "labels"}, {"metadata", "annotations"}} {
		if a, b := jm.get(path...), tm.get(path...); (a == nil) != (b == nil) || a != nil && !reflect.DeepEqual(a.any(), b.any()) {
			return nil
		}
	}
	c.explain(tm, "is the same as spec.jobManager.podTemplate: comments about that are for both kinds of process")
	return jm
}

func jobCanHave(volume *node) bool {
	return len(volume.entries()) == 1 || slices.ContainsFunc(volume.entries(), func(source *node) bool { return slices.Contains(volumeSources, source.key) })
}

func (c *conversion) setTemplate(whole map[string]any) {
	if text, err := json.Marshal(whole); err == nil {
		c.Spec.PodTemplate = string(text)
	}
}

// carry has a mapping or a list in a template as it is.
func (c *conversion) carry(into map[string]any, n *node) {
	if n != nil && len(n.kids) > 0 {
		c.seen[n] = true
		into[n.key] = n.any()
	}
}

// flinkContainer is Flink's container with what a job may add to it, apart from the variables that are in spec.env.
func (c *conversion) flinkContainer(n *node) map[string]any {
	own := map[string]any{"name": flinkContainer}
	for _, name := range ownFields {
		var items []any
		for _, item := range n.get(name).elements() {
			if v := item.get("name").value(); name == "env" && !c.seen[item] && (v == config.EnvPodIP || v == config.EnvPodName) {
				c.explain(item, "each pod has this variable already")
			}
			if !c.seen[item] {
				c.seen[item] = true
				items = append(items, item.any())
			}
		}
		if len(items) > 0 {
			own[name] = items
		}
	}
	return own
}

// any is a value as JSON has it.
func (n *node) any() any {
	switch {
	case n.list:
		out := make([]any, len(n.kids))
		for i, kid := range n.kids {
			out[i] = kid.any()
		}
		return out
	case !n.leaf:
		out := map[string]any{}
		for _, kid := range n.kids {
			out[kid.key] = kid.any()
		}
		return out
	case n.tag == "!!bool":
		return strings.EqualFold(n.text, "true")
	case n.tag == "!!int", n.tag == "!!float":
		if number, err := strconv.ParseFloat(n.text, 64); err == nil && number-number == 0 { // neither infinite nor NaN
			return number
		}
	}
	return n.text
}

// mendTemplate has placeholders instead of secrets, and no template that is too large.
func (c *conversion) mendTemplate(f flink.Fault) bool {
	var whole map[string]any
	if json.Unmarshal([]byte(c.Spec.PodTemplate), &whole) != nil || !strings.Contains(f.Remedy, noSecrets) {
		c.Spec.PodTemplate = ""
		c.tell("", c.source("spec.podTemplate"), "spec.podTemplate", f.Remedy, true)
		return true
	}
	replaced := replace(whole, "spec.podTemplate", f.Field)
	c.setTemplate(whole)
	c.tell("spec.podTemplate", c.source("spec.podTemplate"), f.Field, noSecrets+": use valueFrom.secretKeyRef", true)
	return replaced
}

// replace puts a placeholder in the place of a text; false: nothing has that path.
func replace(v any, path, wanted string) (done bool) {
	const placeholder = "$(SECRET)"
	set := func(value any, at string) (any, bool) {
		if text, is := value.(string); is && at == wanted && text != placeholder {
			return placeholder, true
		}
		return value, strings.HasPrefix(wanted, at) && replace(value, at, wanted)
	}
	switch v := v.(type) {
	case map[string]any:
		for key := range v {
			if v[key], done = set(v[key], path+"."+key); done {
				return true
			}
		}
	case []any:
		for i := range v {
			if v[i], done = set(v[i], path+"["+itoa(i)+"]"); done {
				return true
			}
		}
	}
	return false
}
