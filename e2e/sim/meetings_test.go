package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// meetings are combinations of a job that has a secret with lost clusters and with undelete.
var meetings = map[string]func(*scenario){
	"it fails over to a cluster that joined later": func(s *scenario) {
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.replace("south")
		s.failOver("south")
		s.arrivesIn("south")
	},
	"its cluster is replaced": func(s *scenario) {
		s.replace("north")
		s.says(setPassword)
		s.setPassword()
	},
	"the last good version gets a value that was set after it came": func(s *scenario) {
		s.deploy(sim.Crashes)
		s.wait(4 * time.Second)
		s.replace("north")
		s.setPassword()
	},
	"its cluster is replaced while it is suspended": func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.replace("north")
		s.setPassword()
	},
	"the target of its failover is removed and joins again": func(s *scenario) {
		s.replace("north")
		s.removeAndJoin("north")
		s.setPassword()
	},
	"it is deleted during a failover": func(s *scenario) {
		s.moveTo("south")
		s.wait(settle)
		s.replace("south")
		s.deleteAndUndelete("savepoint")
		if !strings.Contains(s.story(), "not known whether the deleted job still runs in cluster south") {
			s.t.Error("undelete has no doubt")
		}
	},
	"it moves between an undelete and its first run": func(s *scenario) {
		s.deleteAndUndelete("cancel")
		s.wait(5 * time.Second)
		s.moveTo(s.other())
	},
}

func TestMeetings(t *testing.T) {
	t.Parallel()
	for name, steps := range meetings {
		t.Run(name, func(t *testing.T) { play(t, usePassword, steps).check(t) })
	}
}

func (s *scenario) story() (text string) {
	s.oracle.with(func() { text = s.oracle.String() })
	return text
}
