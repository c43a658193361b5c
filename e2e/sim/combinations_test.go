package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// combinations are short scenarios in which features meet. The oracle and the ending of TestMix judge them.
var combinations = []struct {
	name  string
	first func(*flink.Spec)
	steps func(*scenario)
}{
	{"a suspended job moves twice", nil, func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.moveTo("west")
	}},
	{"a stop deletes the checkpoint that a move checks", nil, func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.moveTo("south")
	}},
	{"an edit follows a restart from a missing snapshot", nil, func(s *scenario) {
		s.run("restart clicks --from file:/nowhere")
		s.wait(5 * time.Second)
	}},
	{"a version fails while its agent is down", nil, func(s *scenario) {
		s.deploy(sim.CrashesLate)
		s.wait(5 * time.Second)
		s.stopAgent("north")
		s.wait(4 * settle)
		s.startAgent("north")
	}},
	{"the lost cluster discards the checkpoint of a suspended job", nil, func(s *scenario) {
		s.cutOff("north")
		s.setState(flink.StateSuspended)
		s.loseTo("south")
		s.wait(time.Minute)
	}},
	{"the lost cluster discards the checkpoint that a crash needs", nil, func(s *scenario) {
		s.loseTo("south")
		s.powerOff("south")
		s.wait(time.Minute)
		s.repair("south")
	}},
	{"the lost cluster discards the checkpoint of a second failover", nil, func(s *scenario) {
		s.loseTo("south")
		s.powerOff("south")
		s.loseTo("west")
	}},
	{"a cluster is lost in which the job never ran", nil, func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.cutOff("south")
	}},
}

func TestCombinations(t *testing.T) {
	t.Parallel()
	for _, c := range combinations {
		t.Run(c.name, func(t *testing.T) { play(t, c.first, c.steps).check(t) })
	}
}

func (s *scenario) moveTo(cluster string) {
	s.run("move clicks --to %s", cluster)
	s.arrivesIn(cluster)
}

// loseTo cuts the job's cluster off and fails it over.
func (s *scenario) loseTo(cluster string) {
	s.cutOff(s.holder())
	s.wait(35 * time.Second)
	s.failOver(cluster)
	s.arrivesIn(cluster)
}

func (s *scenario) arrivesIn(cluster string) {
	s.wait(5 * time.Second)
	if s.holder() != cluster {
		s.t.Errorf("the job is in %s, not in %s", s.holder(), cluster)
	}
}
