package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// playRescaling starts a program in clusters that can rescale it in place.
func playRescaling(t *testing.T, class string, steps func(*scenario)) {
	t.Helper()
	first := func(spec *flink.Spec) { spec.Failover.Mode, spec.TaskManager.Slots = flink.FailoverManual, 1 }
	play(t, first, func(s *scenario) {
		for _, m := range s.world.Agents {
			m.Place.Rescales = true
		}
		if class != sim.Works {
			s.deploy(class)
			s.wait(2 * settle)
		}
		steps(s)
		s.deploy(sim.Works) // the end expects a version that the oracle knows to work
		s.wait(2 * settle)
	})
}

// rescale checks what the preview says of a change of the parallelism, and whether a new run comes for it.
func (s *scenario) rescale(parallelism int32, mode, preview string, byNewRun bool) {
	s.t.Helper()
	run, spec := s.job.GetStatus().GetRun(), s.spec()
	spec.Parallelism, spec.Rescale = parallelism, mode
	if out, _ := s.withFile("diff -f -", jobName, spec); !strings.Contains(out, preview) {
		s.t.Errorf("the preview does not say %q:\n%s", preview, out)
	}
	s.apply(spec)
	s.wait(2 * settle)
	st := s.job.GetStatus()
	if (st.GetRun() != run) != byNewRun || st.GetFlink().GetParallelism() != parallelism || !s.has(flink.ConditionReady) {
		s.t.Fatalf("run %d, before %d, has parallelism %d: %s", st.GetRun(), run, st.GetFlink().GetParallelism(), st.GetMessage())
	}
}

func TestARescaleInPlaceOutlastsItsRun(t *testing.T) {
	t.Parallel()
	playRescaling(t, sim.Works, func(s *scenario) {
		s.rescale(2, "", "The job is rescaled in place", false)
		s.rescale(3, "", "The job is rescaled in place", false)
		s.rescale(4, "", "The job is rescaled in place", false)
		for _, change := range s.job.GetStatus().GetTransitions() {
			if change.GetState() == string(flink.Failing) {
				s.t.Errorf("a rescale counts as a failure: %s", change.GetMessage())
			}
		}
		s.killFlink(s.holder())
		s.wait(2 * settle)
		s.moveTo("south")
		s.wait(2 * settle)
		if got := s.job.GetStatus().GetFlink().GetParallelism(); got != 4 {
			s.t.Errorf("parallelism %d after a crash and a move", got)
		}
		s.rescale(2, "", "fewer TaskManagers", true)
	})
}

func TestOnlyItsOwnerLetsARescaleRepeatRows(t *testing.T) {
	t.Parallel()
	playRescaling(t, sim.Prints, func(s *scenario) {
		s.rescale(2, "", "its sinks would write rows again", true)
		s.rescale(3, flink.RescaleMayRepeat, "write the rows since that checkpoint again", false)
		s.rescale(4, flink.RescaleNewRun, "spec.rescale is new-run", true)
	})
}

func TestAProgramThatReadsItsParallelismGetsANewRun(t *testing.T) {
	t.Parallel()
	playRescaling(t, sim.ReadsParallelism, func(s *scenario) { s.rescale(2, "", "Not known yet", true) })
}

func TestARescaleInPlaceThatFailsIsRolledBack(t *testing.T) {
	t.Parallel()
	playRescaling(t, sim.CrashesWhenWide, func(s *scenario) {
		s.rescale(2, "", "in place", false)
		s.edit(func(spec *flink.Spec) { spec.Parallelism = 4 })
		s.wait(2 * time.Minute)
		if st := s.job.GetStatus(); st.GetSituation() != "PreflightRefused" || st.GetFlink().GetParallelism() != 2 {
			s.t.Errorf("%s at parallelism %d: %s", st.GetSituation(), st.GetFlink().GetParallelism(), st.GetMessage())
		}
	})
}
