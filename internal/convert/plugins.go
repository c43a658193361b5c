package convert

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// fileSystem matches the plugins that each image of Flink has in its opt directory.
var fileSystem = regexp.MustCompile(`s3-fs-presto|(s3|gs|azure|oss)-fs-hadoop`)

// plugins enables those that a pod template installs in a way that a job has not: by a command or hook of Flink's container,
// or from a lasting volume.
func (c *conversion) plugins(template, container *node) {
	enable := func(n *node) bool {
		text := fmt.Sprint(n.any())
		if !strings.Contains(text, "/plugins") {
			return false
		}
		names := fileSystem.FindAllString(text, -1)
		for _, name := range names {
			c.variable(flink.Variable{Name: plugins.EnvNames, Value: "flink-" + name}, n)
			c.note("spec.env", n, plugins.EnvNames+" enables this plugin from the image")
		}
		return len(names) > 0
	}
	for _, field := range []string{"command", "args", "lifecycle"} {
		if n := container.get(field); n != nil {
			enable(n)
		}
	}
	mounts := container.get("volumeMounts").elements()
	for _, volume := range template.get("spec", "volumes").elements() {
		own := slices.DeleteFunc(slices.Clone(mounts), func(m *node) bool { return m.get("name").value() != volume.get("name").value() })
		if !jobCanHave(volume) && len(own) == 1 && enable(own[0]) {
			c.seen[own[0]] = true
			c.explain(volume, "the image has this plugin")
		}
	}
}

// bothPlugins joins two values of plugins.EnvNames: all processes of a job have the same plugins.
func bothPlugins(have, more string) string {
	for name := range strings.SplitSeq(more, ";") {
		if !strings.Contains(have, name) {
			have += ";" + name
		}
	}
	return have
}
