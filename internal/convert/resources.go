package convert

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

func (c *conversion) resources() {
	for _, p := range []struct {
		name string
		into *flink.Resources
	}{{"jobManager", &c.Spec.JobManager}, {"taskManager", &c.Spec.TaskManager.Resources}} {
		n, field := c.cluster.get("spec", p.name), "spec."+p.name
		for _, from := range []*node{n.get("resource"), n.get("resources", "requests"), n.get("resources", "limits")} {
			for _, r := range []struct {
				name string
				into *string
			}{{"cpu", &p.into.CPU}, {"memory", &p.into.Memory}} {
				if value := from.get(r.name); *r.into == "" {
					c.text(field+"."+r.name, value, r.into)
				} else if value != nil {
					c.explain(value, "a process requests "+field+"."+r.name+", which is also its limit")
				}
			}
		}
		process := strings.ToLower(p.name)
		c.adopt(field+".memory", &p.into.Memory, process+".memory.process.size")
		c.adopt(field+".cpu", &p.into.CPU, "kubernetes."+process+".cpu.amount", "kubernetes."+process+".cpu", process+".cpu.cores")
		p.into.Memory = memory(p.into.Memory)
		if cores, err := strconv.ParseFloat(p.into.CPU, 64); err == nil && cores > 0 && cores <= 1e6 {
			p.into.CPU = strconv.FormatFloat(math.Ceil(cores*1000)/1000, 'f', -1, 64)
		}
	}
}

var size = regexp.MustCompile(`^([0-9]+)\s*([A-Za-z]*)$`)

// memory writes an amount as Waterwheel means it. The operator reads 2G and 2048m as Flink does: 2Gi.
func memory(text string) string {
	m := size.FindStringSubmatch(text)
	if m == nil {
		return text
	}
	units := map[string]string{"k": "Ki", "kb": "Ki", "m": "Mi", "mb": "Mi", "g": "Gi", "gb": "Gi", "t": "Ti", "tb": "Ti"}
	if unit := units[strings.ToLower(m[2])]; unit != "" {
		return m[1] + unit
	}
	if bytes, err := strconv.ParseInt(m[1], 10, 64); err == nil && m[2] == "" && bytes > 0 && bytes%(1<<20) == 0 {
		return strconv.FormatInt(bytes>>20, 10) + "Mi"
	}
	return text
}

// shape is parallelism and slots. The operator counts TaskManagers first, if the object says how many there are.
func (c *conversion) shape() {
	if slots, set := c.take("taskmanager.numberOfTaskSlots"); set {
		c.number("spec.taskManager.slots", slots.node, slots.value, &c.Spec.TaskManager.Slots)
	}
	replicas, own := c.root.get("spec", "taskManager", "replicas"), c.root.get("spec", "job", "parallelism")
	if n, err := strconv.ParseInt(replicas.value(), 10, 16); err == nil && n > 0 {
		c.seen[replicas], c.from["spec.parallelism"] = true, replicas
		c.Spec.Parallelism = int32(n) * max(c.Spec.TaskManager.Slots, 1)
		c.note("spec.parallelism", replicas, "the operator uses all slots of so many TaskManagers")
		if own != nil {
			c.explain(own, "the operator ignores it, because spec.taskManager.replicas is set")
		}
	}
	if c.Spec.Parallelism == 0 {
		c.number("spec.parallelism", own, own.value(), &c.Spec.Parallelism)
	}
	if all, set := c.take("parallelism.default"); set {
		if c.Spec.Parallelism == 0 {
			c.number("spec.parallelism", all.node, all.value, &c.Spec.Parallelism)
		} else {
			c.about(all, "", "spec.parallelism replaces it")
		}
	}
	jobManagers := c.cluster.get("spec", "jobManager", "replicas")
	switch n, _ := strconv.Atoi(jobManagers.value()); {
	case n == 1:
		c.seen[jobManagers] = true
	case n > 1 && c.Spec.ShareWith == "":
		c.seen[jobManagers], c.Spec.Standby = true, true
		c.note("spec.standby", jobManagers, "the job gets two JobManagers, and also a spare TaskManager")
	}
}
