package admin

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/feed"
)

func TestAnAgentIsBehindOnlyIfThatIsKnown(t *testing.T) {
	for _, c := range []struct {
		hub, agent string
		features   uint64
		isBehind   bool
	}{
		{"0.10.0", "0.9.0", feed.Rollouts, true},
		{"0.9.0", "0.10.0", feed.Rollouts, false},
		{"0.0.0-20261227010000-aaaaaaaaaaaa", "0.0.0-20261226032602-3fdd00e9772e", feed.Rollouts, true},
		{"0.0.0-dev-ffffffffffff", "0.0.0-dev-aaaaaaaaaaaa", feed.Rollouts, false},
		{"1.0.0-rc.1", "0.0.0-dev-eebb9ee4aaaa", feed.Rollouts, true},
		{"1.0.0+dev", "1.0.0-rc.1", feed.Rollouts, true},
		{"1.0.0+ffffffffffff", "1.0.0+aaaaaaaaaaaa", feed.Rollouts, false},
		{"1.0.0", "dev", feed.Rollouts, false},
		{"dev", "dev", feed.Uploads, true},
		{"0.2.0", "", 0, false},
	} {
		if got := (Release{Version: c.hub}).upgradeOf(Session{AgentVersion: c.agent, Features: c.features}); (got != nil) != c.isBehind {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
