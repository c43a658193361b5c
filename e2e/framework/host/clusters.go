package host

import (
	"os"
	"strconv"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// AddCluster has a third cluster join, while the agent of a crashed one stays down.
func AddCluster(t *testing.T, env *framework.Env, crashed string) (name string) {
	t.Helper()
	count := strconv.Itoa(len(env.Clusters) + 1)
	env.Platform.(*platform).dev(t, "up", "--clusters", count, "--no-restart", "agent-"+crashed)
	return "dev-" + count
}

// ReplaceAgent starts an agent with an empty directory in the place of a crashed one.
func ReplaceAgent(t *testing.T, env *framework.Env, cluster string) {
	t.Helper()
	p := env.Platform.(*platform)
	var invitation struct{ Token, CABundle string }
	framework.Must(t, env.Client.JSON(t.Context(), &invitation, "cluster", "invite", cluster, "--replace"))
	framework.Must(t, os.RemoveAll(p.path("agents", cluster)))
	framework.Must(t, os.Mkdir(p.path("agents", cluster), 0o700))
	framework.Must(t, os.WriteFile(p.path("agents", cluster, "token"), []byte(invitation.Token), 0o600))
	framework.Must(t, os.WriteFile(p.path("agents", cluster, "hub-ca.pem"), []byte(invitation.CABundle), 0o600))
	p.dev(t, "up")
}

// LoseJars deletes the uploaded jars of the hub, which no backup has.
func LoseJars(t *testing.T, env *framework.Env) {
	t.Helper()
	framework.Must(t, os.RemoveAll(env.Platform.(*platform).path("hub", "jars", "default")))
}
