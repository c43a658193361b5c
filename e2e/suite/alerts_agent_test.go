//go:build e2e && !kind

package suite

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/memlimit"
)

func TestAlertsForAnAgentInTrouble(t *testing.T) {
	env := setup(t)
	api, agent := startPrometheus(t, env), invitePinnedAgent(t, env, "unwell")
	const subject = "The agent of cluster unwell "
	describes := func(want string) {
		t.Helper()
		waitAnswer(t, env, want, "describe", "cluster", "unwell")
	}
	agent.environment = []string{"GOMEMLIMIT=24MiB"}
	kill := agent.start(t)
	describes("1 in the last hour")
	waitSeries(t, api, "waterwheel_cluster_agent_memory_bytes / waterwheel_cluster_agent_memory_limit_bytes", 1)
	if memlimit.Limit() == 0 { // otherwise the limit of the test's container counts
		waitAlerts(t, api, "WaterwheelAgentMemoryHigh", subject+"uses ")
	}
	kill()
	describes("stale")

	agent.environment, agent.settings["misspelt"] = nil, true
	agent.start(t)
	describes("Its configuration is not valid")
	waitAlerts(t, api, "WaterwheelAgentCannotStart", subject+"cannot start; see waterwheel describe cluster unwell")
	delete(agent.settings, "misspelt")

	records := filepath.Join(agent.dir, "agent", "agent.db")
	framework.Must(t, os.Truncate(records, 0))
	agent.start(t)
	describes("Its records are damaged")
	agent.start(t)
	describes("3 in the last hour")
	waitAlerts(t, api, "WaterwheelAgentRestarts")

	framework.Must(t, os.Remove(records))
	agent.start(t)
	waitAlerts(t, api, "WaterwheelAgentRestarts", subject+"starts again and again")
	waitAlerts(t, api, "WaterwheelAgentCannotStart")
	waitSeries(t, api, `waterwheel_cluster_agent_sampler_lag_seconds{cluster="unwell"} == 0`, 1)
}
