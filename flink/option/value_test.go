package option

import "testing"

func TestValuesAreComparedByTheTypeOfTheirOption(t *testing.T) {
	for _, c := range []struct {
		key, a, b string
		same      bool
	}{
		{"table.exec.state.ttl", "1 h", "3600000", true},
		{"table.exec.state.ttl", "1d", "24 HOURS", true},
		{"table.exec.state.ttl", "1 h", "61 min", false},
		{"table.exec.state.ttl", "90 min", "1.5h", false}, // Flink cannot read it
		{"table.exec.state.ttl", "9999999999999 d", "9999999999998 d", false},
		{"execution.checkpointing.timeout", "1m", "60s", true},
		{"taskmanager.memory.managed.size", "1m", "60s", false},
		{"taskmanager.memory.managed.size", "1g", "1024 mb", true},
		{"taskmanager.memory.managed.fraction", "0.40", "0.4", true},
		{"execution.runtime-mode", "batch", "BATCH", true},
		{"pipeline.object-reuse", "True", "true", true},
		{"pipeline.name", "1m", "60s", false},
		{"my.own", "TRUE", "true", false},
	} {
		for version := range versions {
			if SameValue(version, c.key, c.a, c.b) != c.same {
				t.Errorf("Flink %s, %s: %q and %q: want same = %t", version, c.key, c.a, c.b, c.same)
			}
		}
	}
}
