package convert

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/option"
)

// setting is an entry of flinkConfiguration.
type setting struct {
	key   string // as written
	value string
	node  *node
}

// configuration reads flinkConfiguration, flat or nested. Settings of a session job come after those of its cluster.
func (c *conversion) configuration() {
	c.flatten(c.cluster.get("spec", "flinkConfiguration"), "")
	if c.root != c.cluster {
		c.flatten(c.root.get("spec", "flinkConfiguration"), "")
	}
}

func (c *conversion) flatten(n *node, prefix string) {
	for _, kid := range n.entries() {
		key := join(prefix, kid.key)
		if !kid.leaf && !kid.list {
			c.flatten(kid, key)
			continue
		}
		var values []string
		if kid.leaf {
			values = []string{kid.text}
		}
		for _, item := range kid.kids {
			values = append(values, item.text) // of a mapping: nothing, and rest tells about what is in it
			c.seen[item] = item.leaf
		}
		c.seen[kid] = kid.leaf
		c.enter(setting{key: key, value: strings.Join(values, ";"), node: kid})
	}
}

// enter adds a setting under the name that counts today.
func (c *conversion) enter(s setting) {
	now := s.key
	if scaler, ok := strings.CutPrefix(now, "kubernetes.operator.job.autoscaler."); ok {
		now = "job.autoscaler." + scaler
	}
	for d := option.Of(now); d.Kind == option.Renamed; d = option.Of(now) {
		now = d.Why
	}
	if before, set := c.settings[now]; set {
		c.about(before, "", "a later value counts ("+s.node.at()+")")
	}
	c.settings[now] = s
}

// about adds a note about a setting.
func (c *conversion) about(s setting, field, text string) { c.tell(field, s.node, s.key, text, false) }

// take removes the first of some settings from those that are still to be looked at.
func (c *conversion) take(keys ...string) (setting, bool) {
	for _, key := range keys {
		if s, ok := c.settings[key]; ok {
			delete(c.settings, key)
			return s, true
		}
	}
	return setting{}, false
}

// adopt has a field from settings, unless the object has the field itself.
func (c *conversion) adopt(field string, into *string, keys ...string) {
	for _, key := range keys {
		s, set := c.take(key)
		switch {
		case set && *into == "":
			*into, c.from[field] = strings.TrimSpace(s.value), s.node
		case set:
			c.about(s, "", field+" replaces it")
		}
	}
}

// options turns settings into fields, and keeps the others.
func (c *conversion) options() {
	s := &c.Spec
	c.adopt("spec.checkpointing.interval", &s.Checkpointing.Interval, "execution.checkpointing.interval")
	s.Checkpointing.Interval = duration(s.Checkpointing.Interval)
	if s.Checkpointing.Interval == "" && s.UpgradeMode == flink.UpgradeLastState {
		s.Checkpointing.Interval = "5m"
		c.tell("spec.checkpointing.interval", c.root.get("spec"), "execution.checkpointing.interval", "5 minutes are the operator's default for last-state", false)
	}
	c.storage()
	c.savepoints()
	c.autoscaler()
	for _, key := range slices.Sorted(maps.Keys(c.settings)) {
		c.option(key, c.settings[key])
	}
}

// mounted are the settings by which a program gets files or variables, with what a job has in their place.
var mounted = map[string]string{ //nolint:gosec // names of settings
	"kubernetes.secrets":                     "mount these Secrets with spec.podTemplate",
	"kubernetes.env.secretKeyRef":            "add these variables to spec.env, from their Secrets",
	"kubernetes.hadoop.conf.config-map.name": "mount this ConfigMap with spec.podTemplate, and name its path in HADOOP_CONF_DIR of spec.env",
}

func (c *conversion) option(key string, s setting) {
	if remedy, ok := mounted[key]; ok {
		c.tell("", s.node, s.key, remedy, true)
		return
	}
	if own, ok := strings.CutPrefix(key, "kubernetes.operator."); ok {
		c.about(s, "", operators(own))
		return
	}
	field := flink.SettingField(key)
	if key != s.key && !strings.HasPrefix(key, "job.autoscaler.") {
		c.about(s, field, "is the old name of "+key)
	}
	if legacy := strings.ToLower(s.value); key == "state.backend.type" && (legacy == "filesystem" || legacy == "jobmanager") {
		s.value = "hashmap"
		c.about(s, field, legacy+" is the old name of hashmap")
	}
	if c.Spec.FlinkConfiguration == nil {
		c.Spec.FlinkConfiguration = map[string]string{}
	}
	c.Spec.FlinkConfiguration[key], c.from[field] = s.value, s.node
}

// storage is where snapshots are written. Waterwheel has one directory for all of them.
func (c *conversion) storage() {
	const field = "spec.stateStorage.root"
	root := &c.Spec.StateStorage.Root
	c.adopt(field, root, "execution.checkpointing.dir", "state.checkpoints.dir")
	if s, set := c.take("execution.checkpointing.savepoint-dir", "state.savepoints.dir"); set {
		if *root == "" {
			*root, c.from[field] = s.value, s.node
		} else {
			c.about(s, "", "savepoints are written below "+field+" too")
		}
	}
	if strings.HasPrefix(*root, "/") {
		*root = "file://" + *root
	}
	if strings.HasPrefix(*root, "file:") {
		c.need(field, c.from[field], "mount this volume in all pods of jobs with podTemplate of the agent's chart, or use object storage")
	}
}

func (c *conversion) savepoints() {
	s := &c.Spec.Snapshots
	c.adopt("spec.snapshots.every", &s.Every, "kubernetes.operator.periodic.savepoint.interval")
	s.Every = duration(s.Every)
	if strings.ContainsAny(s.Every, "*?") {
		s.Every = ""
		c.need("spec", c.from["spec.snapshots.every"], "Waterwheel takes savepoints at an interval, not at a time of day: set spec.snapshots.every, such as 24h")
	}
	if keep, set := c.take("kubernetes.operator.savepoint.history.max.count"); set {
		c.number("spec.snapshots.keep", keep.node, keep.value, &s.Keep)
	}
}

// autoscaler turns the limits of the operator's autoscaler into those of Waterwheel's.
func (c *conversion) autoscaler() {
	on, set := c.take("job.autoscaler.enabled")
	if !set || !strings.EqualFold(on.value, "true") {
		if set && strings.EqualFold(on.value, "false") {
			c.about(on, "", "Waterwheel scales a job only if it has spec.autoscale")
		} else if set {
			c.tell("", on.node, on.key, "is neither true nor false: set spec.autoscale if the job is to be scaled", true)
		}
		return
	}
	a := &c.Spec.Autoscale
	c.about(on, "spec.autoscale", "Waterwheel's own autoscaler gives all tasks of a job the same parallelism")
	if scaling, set := c.take("job.autoscaler.scaling.enabled"); set && strings.EqualFold(scaling.value, "false") {
		a.Mode = flink.TuningAdvise
		c.about(scaling, "spec.autoscale.mode", "the agent only shows what it would change")
	}
	if least, set := c.take("job.autoscaler.vertex.min-parallelism"); set {
		c.number("spec.autoscale.parallelism.min", least.node, least.value, &a.MinParallelism)
	}
	if most, set := c.take("job.autoscaler.vertex.max-parallelism"); set {
		c.number("spec.autoscale.parallelism.max", most.node, most.value, &a.MaxParallelism)
	}
	if wait, set := c.take("job.autoscaler.scale-down.interval"); set {
		a.ScaleDownAfter = duration(wait.value)
		c.about(wait, "spec.autoscale.scaleDownAfter", "the job gets fewer tasks once it has needed fewer for this long")
	}
	if a.MaxParallelism == 0 {
		a.MaxParallelism = 200
		c.about(on, "spec.autoscale.parallelism.max", "200 is the operator's default: set what the cluster has room for")
	}
}

// duration writes a duration of Flink as Go does; what is none stays.
func duration(text string) string {
	plain := strings.TrimSpace(text)
	if _, err := strconv.ParseUint(plain, 10, 64); err == nil {
		plain += "ms"
	}
	if rest, iso := strings.CutPrefix(strings.ToUpper(plain), "P"); iso {
		plain = strings.ToLower(strings.Replace(rest, "T", "", 1))
	}
	plain = flink.Default(flink.Spec{Settle: plain}).Settle
	d, err := time.ParseDuration(plain)
	if err != nil {
		return text
	}
	plain = d.String()
	if strings.HasSuffix(plain, "m0s") {
		plain = strings.TrimSuffix(plain, "0s")
	}
	if strings.HasSuffix(plain, "h0m") {
		plain = strings.TrimSuffix(plain, "0m")
	}
	return plain
}

// operatorSettings says what does the same as a setting of the operator, without kubernetes.operator. before it. The longest
// one that a key begins with counts.
var operatorSettings = map[string]string{
	"":                                "it is a setting of the operator, which does not run the job any more",
	"job.upgrade.":                    "spec.upgradeMode says how a change restarts the job",
	"job.restart.failed":              "the agent restarts a failed job by itself: see spec.healing",
	"cluster.health-check.":           "the agent watches the job by itself: see spec.healing",
	"jm-deployment":                   "the agent replaces a lost JobManager by itself",
	"deployment.rollback.enabled":     "a change that fails is undone unless spec.rollback is never",
	"deployment.readiness.timeout":    "spec.settle is how long a change must run until it counts as good",
	"periodic.checkpoint.interval":    "Flink takes checkpoints itself: see spec.checkpointing.interval",
	"savepoint.":                      "see spec.snapshots",
	"snapshot.":                       "see spec.snapshots",
	"checkpoint.":                     "see spec.checkpointing.interval",
	"job.savepoint-on-deletion":       "`waterwheel delete job NAME` stops the job with a savepoint, unless it is stateless",
	"job.drain-on-savepoint-deletion": "Waterwheel does not drain jobs",
	"user.artifacts.":                 "the JobManager downloads the jars of spec.jar",
	"pod-template.":                   "podTemplate of the agent's chart is merged by container name",
}

func operators(key string) string {
	best := ""
	for prefix := range operatorSettings {
		if strings.HasPrefix(key, prefix) && len(prefix) > len(best) {
			best = prefix
		}
	}
	return operatorSettings[best]
}
