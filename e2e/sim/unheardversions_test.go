package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// A cluster can be lost before the hub hears that a version has taken the job's state. An edit then replaces that version.

// changesMeaningUnheard gives north a version that changes the meaning of the state, and cuts it off before it has run.
func (s *scenario) changesMeaningUnheard() {
	s.deploy(sim.OtherMeaning)
	s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
	s.wait(300 * time.Millisecond)
	s.cutOff("north")
	s.wait(2 * settle)
}

// failsOverToSouth loses north with its processes, and waits for all tries of the failover.
func (s *scenario) failsOverToSouth() {
	s.powerOff("north")
	s.wait(35 * time.Second)
	s.failOver("south")
	s.wait(4 * settle)
}

// continuesWith checks that the job runs a program in south, from the newest state that north has left.
func (s *scenario) continuesWith(class string) {
	s.wait(2 * settle)
	spec, runs := s.running()
	if st := s.job.GetStatus(); !runs || s.holder() != "south" || spec.Jar.EntryClass != class {
		s.t.Errorf("%q runs in %s, want %s in south: %s", spec.Jar.EntryClass, s.holder(), class, st.GetMessage())
	}
}

var unheardVersionStories = map[string]func(*scenario){
	"its state has another meaning": func(s *scenario) {
		s.changesMeaningUnheard()
		s.deploy(sim.Works)
		s.failsOverToSouth()
		s.continuesWith(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.Works)
	},
	"a later version that never ran could take the state too": func(s *scenario) {
		s.changesMeaningUnheard()
		s.deploy(sim.CrashesInMeaning)
		s.deploy(sim.Works)
		s.failsOverToSouth()
		s.continuesWith(sim.OtherMeaning)
	},
	"the edit comes with the failover": func(s *scenario) {
		s.changesMeaningUnheard()
		s.destroy("north")
		s.succeeds("cluster remove north --force")
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.Cluster = "south" })
		s.wait(4 * settle)
		s.continuesWith(sim.OtherMeaning)
	},
	"it does not start if a known version takes the state": func(s *scenario) {
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.deploy(sim.Crashes)
		s.deploy(sim.OtherMeaning)
		s.failsOverToSouth()
		s.continuesWith(sim.Works)
	},
	"it does not start if the owner has turned rollbacks off": func(s *scenario) {
		s.changesMeaningUnheard()
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.Rollback = flink.RollbackNever })
		s.failsOverToSouth()
		s.says("The failover is blocked")
		s.deploy(sim.OtherMeaning)
		s.continuesWith(sim.OtherMeaning)
	},
}

func TestAFailoverFindsTheVersionThatHasWrittenTheState(t *testing.T) {
	t.Parallel()
	for name, story := range unheardVersionStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, nil, story).check(t)
		})
	}
}

func TestAFailoverFindsTheFlinkThatHasWrittenTheState(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
		s.wait(300 * time.Millisecond)
		s.cutOff("north")
		s.wait(2 * settle)
		s.deploy(sim.ChangesType) // passes each check, so only Flink tells that neither it nor the first version fits
		s.failsOverToSouth()
		s.continuesWith(sim.Works)
	}).check(t)
}
