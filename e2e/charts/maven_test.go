package charts_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/agent"
)

func TestTheAgentGetsItsMavenMirror(t *testing.T) {
	t.Parallel()
	c, want := chart{"agent", "minimal"}, agent.MavenConfig{Mirror: "https://nexus.example.org/maven", Secret: "nexus"}
	if got := agentConfig(t, c, c.render(t, "--set", "maven.mirror="+want.Mirror+",maven.secret="+want.Secret)).Maven; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
