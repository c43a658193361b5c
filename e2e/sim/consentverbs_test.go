package sim_test

import (
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

var consentVerbs = []verb{
	{1, (*scenario).changeMeaning},
	{3, func(s *scenario) { s.changeMeaning(); s.wait(5 * time.Second); s.allowChange() }},
	{1, (*scenario).allowChange},
}

// changeMeaning deploys a program that is not proven to fit the state of the last good one.
func (s *scenario) changeMeaning() {
	if s.good[0].Jar.EntryClass == sim.OtherMeaning {
		s.deploy(pick(s, sim.Works, sim.Works, sim.CrashesLate))
	} else {
		s.deploy(pick(s, sim.OtherMeaning, sim.OtherMeaning, sim.CrashesInMeaning))
	}
}

func (s *scenario) allowChange() {
	if id := s.job.GetStatus().GetRefusedChange().GetId(); id != "" {
		s.run("allow-change clicks --id %s --state %s", id, pick(s, flink.StateKeep, flink.StateEmpty))
	}
}
