package charts_test

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

// agentFile is the agent's configuration with some values set.
func agentFile(t *testing.T, args ...string) string {
	t.Helper()
	return of[*appsv1.Deployment](chart{"agent", "minimal"}.render(t, args...))[0].Spec.Template.Annotations["waterwheel.dev/config"]
}

// An upgrade with --reuse-values passes the factor 1 of an earlier chart, and it must keep its meaning.
func TestTheCPULimitFactorIsANumberOrAuto(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{"auto": "", "null": "", "1": "1"} {
		_, rest, _ := strings.Cut(agentFile(t, "--set", "flink.cpuLimitFactor="+value), "cpuLimitFactor: ")
		if got, _, _ := strings.Cut(rest, "\n"); got != want {
			t.Errorf("flink.cpuLimitFactor=%s: the agent reads %q, want %q", value, got, want)
		}
	}
}
