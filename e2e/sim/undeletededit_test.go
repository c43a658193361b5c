package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// An undeleted job can get an edit before it has run again. The version that it came back with still has its state.

// comesBackSuspended deletes the job while it is suspended, and undeletes it.
func (s *scenario) comesBackSuspended() {
	s.succeeds("suspend clicks --wait")
	s.succeeds("delete job clicks --wait")
	s.succeeds("undelete clicks")
	s.wait(10 * time.Second)
	if why, _ := s.run("why clicks"); strings.Contains(why+s.job.GetStatus().GetMessage(), "as the restart asks") {
		s.t.Errorf("the status speaks of a restart that nobody has asked for: %s", s.job.GetStatus().GetMessage())
	}
}

var editsOfAnUndeletedJob = map[string]func(*scenario){
	"an older Flink":        func(s *scenario) { s.edit(func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }) },
	"another type of state": func(s *scenario) { s.deploy(sim.ChangesType) },
	"a program that throws": func(s *scenario) { s.deploy(sim.Throws) },
	"two edits": func(s *scenario) {
		s.deploy(sim.Throws)
		s.deploy(sim.ChangesType)
	},
}

func TestAnUndeletedJobRollsBackFromAnEditThatCannotStart(t *testing.T) {
	t.Parallel()
	for name, edit := range editsOfAnUndeletedJob {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, func(spec *flink.Spec) { spec.FlinkVersion = "2.3" }, func(s *scenario) {
				s.comesBackSuspended()
				edit(s)
				s.setState(flink.StateRunning)
				s.wait(2 * settle)
				s.offers("rollback")
				s.succeeds("rollback clicks")
				s.runsClass(sim.Works)
				s.runsWithState()
			}).check(t)
		})
	}
}

func TestAnUndeletedJobRollsBackFromAnotherMeaningOfItsState(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.comesBackSuspended()
		s.deploy(sim.OtherMeaning)
		s.setState(flink.StateRunning)
		s.offers("rollback", "empty", "keep")
		s.succeeds("rollback clicks")
		s.runsClass(sim.Works)
		s.runsWithState()
	}).check(t)
}

func TestAJobWhoseStateIsNotKnownIsNotAdvisedToRollBack(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.succeeds("delete job clicks --policy cancel --wait")
		s.succeeds("undelete clicks")
		s.succeeds("restart clicks --from file:/nowhere")
		s.deploy(sim.ChangesType)
		s.setState(flink.StateRunning)
		s.offers()
		s.says("no complete snapshot at that path")

		s.succeeds("restart clicks")
		s.offers()
		s.says("not known for certain")

		s.succeeds("restart clicks --from " + s.newestPath())
		s.offers("rollback") // now the edit has failed
		s.succeeds("rollback clicks")
		s.succeeds("restart clicks --from " + s.newestPath())
		s.runsClass(sim.Works)
		s.runsWithState()
	}).check(t)
}
