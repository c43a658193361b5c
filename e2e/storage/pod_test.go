//go:build long

package storage

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/waterwheel-io/waterwheel/e2e/internal/emulator"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// smallestTaskManager returns the config.yaml and the limits of memory that the pod of a TaskManager gets for a server. Its job has
// RocksDB in 512Mi, as stored jobs do: no process with a default size has less heap.
func smallestTaskManager(t *testing.T, version string, s emulator.Server) (configYAML string, limits []string) {
	t.Helper()
	spec := flink.Default(flink.Spec{
		SQL: "INSERT INTO a SELECT 1", FlinkConfiguration: map[string]string{"state.backend.type": "rocksdb"},
		TaskManager: flink.TaskManager{Resources: flink.Resources{Memory: "512Mi"}},
	})
	c, err := config.For(flink.Launch{Run: flink.Run{UID: "job", Term: 1, Run: 1}, Tenant: "acme", Spec: spec}, config.Place{
		FlinkVersion: version, StateRoot: s.Root, Settings: s.Settings, Upload: "/tmp/web",
		Kubernetes: &config.Kubernetes{ClusterID: "job", Namespace: "acme", HA: true},
	})
	check(t, err)
	settings := map[string]any{}
	check(t, yaml.Unmarshal([]byte(c.YAML), &settings))
	for _, arg := range c.TaskManager.Args {
		if key, value, isSetting := strings.Cut(arg, "="); isSetting {
			settings[key] = value
		}
	}
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		configYAML += fmt.Sprintf("%s: %q\n", key, fmt.Sprint(settings[key]))
	}
	limits = slices.DeleteFunc(c.TaskManager.JVM, func(flag string) bool {
		return !strings.HasPrefix(flag, "-Xmx") && !strings.HasPrefix(flag, "-XX:MaxMetaspaceSize")
	})
	// A TaskManager's network buffers take the rest of its direct memory at its start.
	return configYAML, append(limits, fmt.Sprint("-XX:MaxDirectMemorySize=", settings["taskmanager.memory.framework.off-heap.size"]))
}
