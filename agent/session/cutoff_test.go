package session_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/session"
)

func TestOrdersAreUpToDateOnlyOnALiveStream(t *testing.T) {
	now := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	earlier := now.Add(-time.Minute)
	for name, c := range map[string]struct {
		state session.State
		want  time.Time
	}{
		"live":   {session.State{State: session.Connected, Since: earlier, LastHeard: now}, time.Time{}},
		"new":    {session.State{State: session.Connected, Since: now, LastHeard: now}, now},
		"silent": {session.State{State: session.Connected, Since: earlier, LastHeard: earlier}, now},
		"ended":  {session.State{State: session.Waiting, Since: now, Down: earlier}, earlier},
	} {
		if got := c.state.CutOff(now); !got.Equal(c.want) {
			t.Errorf("%s: cut off at %s, want %s", name, got, c.want)
		}
	}
}
