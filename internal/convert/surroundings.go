package convert

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// surroundings are environment variables, Java options and log levels. A job has the same for all its processes.
func (c *conversion) surroundings() {
	for _, t := range templates {
		template := c.cluster.get(strings.Split(t.path, ".")...)
		for _, container := range template.get("spec", "containers").elements() {
			if container.get("name").value() != mainContainer {
				continue
			}
			for _, item := range container.get("env").elements() {
				v, ok := variableOf(item)
				if !ok || !c.variable(v, item) {
					continue
				}
				c.seen[item] = true
				if (v.Secret != flink.KeyOf{} || v.ConfigMap != flink.KeyOf{}) {
					c.need("spec.env", item, "its Secret or ConfigMap must exist in the tenant's namespace")
				}
			}
			c.plugins(template, container)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(c.settings)) {
		s := c.settings[key]
		switch name, isVariable := variableIn(key); {
		case isVariable && c.variable(flink.Variable{Name: name, Value: s.value}, s.node):
			delete(c.settings, key)
		case key == "env.java.opts" || strings.HasPrefix(key, "env.java.opts.") && !strings.HasSuffix(key, "client"):
			delete(c.settings, key)
			c.javaOptions(s)
		}
	}
	c.logLevels(c.cluster.get("spec", "logConfiguration", "log4j-console.properties"))
}

// elements are those of a list.
func (n *node) elements() []*node {
	if n == nil || !n.list {
		return nil
	}
	return n.kids
}

// variableOf reads an entry of env in a pod. ok is false if a job cannot say the same.
func variableOf(item *node) (v flink.Variable, ok bool) {
	v.Name = item.get("name").value()
	if from := item.get("valueFrom"); from != nil {
		secret, configMap := from.get("secretKeyRef"), from.get("configMapKeyRef")
		v.Secret = flink.KeyOf{Name: secret.get("name").value(), Key: secret.get("key").value()}
		v.ConfigMap = flink.KeyOf{Name: configMap.get("name").value(), Key: configMap.get("key").value()}
		return v, len(item.kids) == 2 && len(from.kids) == 1 && len(from.kids[0].kids) == 2 && (v.Secret != flink.KeyOf{} || v.ConfigMap != flink.KeyOf{})
	}
	value := item.get("value")
	v.Value = value.value()
	return v, len(item.kids) == 2 && value != nil && value.leaf
}

// variableIn is the variable that a setting of Flink sets.
func variableIn(key string) (name string, ok bool) {
	for _, prefix := range []string{"containerized.master.env.", "containerized.taskmanager.env."} {
		if name, ok = strings.CutPrefix(key, prefix); ok {
			return name, true
		}
	}
	return "", false
}

// variable adds one, unless the job has another one with this name.
func (c *conversion) variable(v flink.Variable, n *node) bool {
	for i, other := range c.Spec.Env {
		if other.Name == v.Name && v.Name == plugins.EnvNames && other.Value != "" && v.Value != "" {
			c.Spec.Env[i].Value = bothPlugins(other.Value, v.Value)
			return true
		}
		if other.Name == v.Name {
			return other == v
		}
	}
	c.Spec.Env = append(c.Spec.Env, v)
	c.from["spec.env "+v.Name] = n
	return true
}

func (c *conversion) javaOptions(s setting) {
	for option := range strings.FieldsSeq(s.value) {
		if !slices.Contains(c.Spec.JavaOptions, option) {
			c.Spec.JavaOptions = append(c.Spec.JavaOptions, option)
			c.from["spec.javaOptions "+option] = s.node
		}
	}
	if s.key != "env.java.opts" && s.key != "env.java.opts.all" {
		c.about(s, "spec.javaOptions", "these options are for all processes of the job")
	}
}

var (
	rootLevel  = regexp.MustCompile(`(?m)^\s*rootLogger\.level\s*[=:]\s*([A-Za-z]+)\s*$`)
	loggerName = regexp.MustCompile(`(?m)^\s*logger\.([^.\s]+)\.name\s*[=:]\s*(\S+)\s*$`)
)

// logLevels takes the levels from a configuration of Log4j.
func (c *conversion) logLevels(file *node) {
	levels := map[string]string{}
	if m := rootLevel.FindStringSubmatch(file.value()); m != nil {
		levels[flink.RootLogger] = strings.ToUpper(m[1])
	}
	for _, m := range loggerName.FindAllStringSubmatch(file.value(), -1) {
		level := regexp.MustCompile(`(?m)^\s*logger\.` + regexp.QuoteMeta(m[1]) + `\.level\s*[=:]\s*([A-Za-z]+)\s*$`).FindStringSubmatch(file.text)
		if level != nil {
			levels[m[2]] = strings.ToUpper(level[1])
		}
	}
	const usual = "INFO"
	if root := levels[flink.RootLogger]; root == "" || root == usual {
		maps.DeleteFunc(levels, func(_, level string) bool { return level == usual })
	}
	if len(levels) == 0 {
		return // rest tells that the file is not in the job
	}
	c.Spec.LogLevels = levels
	c.seen[file], c.from["spec.logLevels"] = true, file
	c.note("spec.logLevels", file, "the job has the levels of this file and nothing else of it: Waterwheel configures where logs go")
}

// mendSurroundings empties an entry that a hub would refuse; tidy removes it.
func (c *conversion) mendSurroundings(f flink.Fault) bool {
	for i, v := range c.Spec.Env {
		if strings.HasPrefix(f.Field+".", "spec.env["+itoa(i)+"].") && v != (flink.Variable{}) {
			c.Spec.Env[i] = flink.Variable{}
			c.drop(c.from["spec.env "+v.Name], "the variable "+v.Name, f)
			return true
		}
	}
	for i, option := range c.Spec.JavaOptions {
		if f.Field == "spec.javaOptions["+itoa(i)+"]" && option != "" {
			c.Spec.JavaOptions[i] = ""
			n := c.from["spec.javaOptions "+option]
			name, _, _ := strings.Cut(option, "=")
			c.drop(n, n.name()+" "+name, f)
			return true
		}
	}
	for logger := range c.Spec.LogLevels {
		if f.Field == "spec.logLevels" && f.Value == logger || strings.HasPrefix(f.Field, "spec.logLevels["+quoted(logger)) {
			delete(c.Spec.LogLevels, logger)
			c.drop(c.source("spec.logLevels"), "logger "+logger, f)
			return true
		}
	}
	return false
}

// drop tells about an entry that is left out.
func (c *conversion) drop(n *node, what string, f flink.Fault) {
	c.tell("", n, what, f.Remedy, strings.Contains(f.Remedy, noSecrets))
}

// tidy removes what mendSurroundings emptied.
func (c *conversion) tidy() {
	c.Spec.Env = slices.DeleteFunc(c.Spec.Env, func(v flink.Variable) bool { return v == flink.Variable{} })
	c.Spec.JavaOptions = slices.DeleteFunc(c.Spec.JavaOptions, func(option string) bool { return option == "" })
}
