//go:build e2e && !kind

package suite

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
)

const (
	lastRelease = "744d0ad6"
	// releaseWithoutHistory is 0.5.0. Its hubs and agents keep no history of a job, and its runs save less about their operators.
	releaseWithoutHistory = "eebb9ee4"
)

func TestHistoryWithAReleasedAgent(t *testing.T) { upgradeInTurn(t, upgradeHub, upgradeAgents) }
func TestHistoryWithAReleasedHub(t *testing.T)   { upgradeInTurn(t, upgradeAgents, upgradeHub) }

func upgradeInTurn(t *testing.T, first, second func(*testing.T, *framework.Env)) {
	t.Helper()
	released := t.TempDir()
	framework.Must(t, host.BuildRelease(t.Context(), released, releaseWithoutHistory))
	t.Parallel()
	env := host.New(t, released, flinkVersion)
	job := newCounts(t, env)
	job.edit(t, "", "first")
	old := job.savepoint(t)

	t.Log("An upgrade does not set off a restart that the release has refused")
	job.failToRestart(t, "--empty")
	first(t, env)
	job.WaitCheckpoint(t)
	job.edit(t, "", "first", "second")
	job.checkSetbacks(t, "first", 0)

	t.Log("In the mixed pair a refused restart ends, and another one counts once")
	job.failToRestart(t, "--empty")
	job.edit(t, "", "first", "second", "third")
	job.checkSetbacks(t, "first", 0)
	env.Run(t, "restart", job.Name, "--from", old, "--wait", timeout)
	job.WaitNewRun(t)
	job.checkSetbacks(t, "first", 1)

	second(t, env)
	framework.Eventually(t, "the timeline tells of the first restart", func(context.Context) error {
		told := env.Run(t, "describe", "job", job.Name)
		return framework.Unless(strings.Contains(strings.Join(strings.Fields(told), " "), "an earlier release had refused it"), nil, "it has:\n%s", told)
	})
	job.Spec.Cluster = env.Clusters[1]
	job.edit(t, "", "first", "second", "third")
	job.checkSetbacks(t, "first", 1)
	t.Log(env.Run(t, "describe", "job", job.Name))
}

func upgradeHub(t *testing.T, env *framework.Env) {
	t.Helper()
	install(t, env, bin, "waterwheel")
	install(t, env, bin, "waterwheel-hub")
	env.KillHub(t)
}

func upgradeAgents(t *testing.T, env *framework.Env) {
	t.Helper()
	replaceAgents(t, env, bin)
}

func replaceAgents(t *testing.T, env *framework.Env, from string) {
	t.Helper()
	install(t, env, from, "waterwheel-agent")
	for _, cluster := range env.Clusters {
		env.KillAgent(t, cluster)
	}
}

// install puts a program from a directory in the place of the installed one.
func install(t *testing.T, env *framework.Env, from, program string) {
	t.Helper()
	place := filepath.Join(env.Client.Bin, program)
	framework.Must(t, os.Remove(place))
	framework.Must(t, os.Link(filepath.Join(from, program), place))
}
