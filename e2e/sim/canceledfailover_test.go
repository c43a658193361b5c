package sim_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

// A job whose failover is canceled in time goes on in its old term, so all rules hold for that term again.

// noteCanceledFailover tells the oracle when the user reads that a failover has left the job in its old cluster.
func (s *scenario) noteCanceledFailover() {
	m, term := s.job.GetStatus().GetMove(), s.shownRun().Term
	if phase := move.Phase(m.GetPhase()); m.GetFailover() && (phase == move.Undoing || phase == move.Failed) {
		s.oracle.with(func() { s.oracle.giveBack(term, m.GetSince().AsTime()) })
	}
}

// giveBack lets a lost term count again, unless a later one has started or has fenced it.
func (o *oracle) giveBack(term int32, canceledAt time.Time) {
	isOfEarlierFailover := canceledAt.Before(o.lostAt[term]) // a restored hub shows the one of its backup
	if !isOfEarlierFailover && term >= o.lastTerm {
		delete(o.lostAt, term)
	}
}

// cancelsAFailover gives north up and takes that back, before the target has heard of it.
func (s *scenario) cancelsAFailover() {
	s.cutOff("north")
	s.wait(35 * time.Second)
	s.cutOff("south")
	s.failOver("south")
	s.succeeds("move clicks --cancel")
	s.wait(time.Second)
	s.repair("north")
	s.repair("south")
	s.wait(time.Minute)
}

func TestAnEmptyRestartHoldsUntilTheJobSavesAlsoAfterACanceledFailover(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(*scenario){"no failover": func(*scenario) {}, "a canceled failover": (*scenario).cancelsAFailover} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, func(spec *flink.Spec) { spec.UpgradeMode = flink.UpgradeLastState }, func(s *scenario) {
				s.comesBackSuspended() // so it has no settled version to return to
				before(s)
				s.succeeds("restart clicks --empty")
				s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Crashes); spec.State = flink.StateRunning })
				s.wait(10 * time.Second)
				s.deploy(sim.Works)
				s.runsClass(sim.Works)
				s.says("without state")
			}).check(t)
		})
	}
}

func TestTheOracleCountsWhatAJobSavesAfterACanceledFailover(t *testing.T) {
	t.Parallel()
	r := play(t, nil, func(s *scenario) {
		s.cancelsAFailover()
		s.remedies("Candidates, the likeliest first: " + s.oldSavepoint())
	})
	if !slices.Contains(r.broken, newestState) {
		t.Errorf("the advice is an older snapshot, and the oracle finds %q", r.broken)
	}
}
