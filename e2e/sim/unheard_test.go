package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// A hub that has restarted does not know what an agent can take until it hears from it. Its first order then has no history.

// sendsUnheard gives a command that orders the job to south, while the hub has not heard from there since its start.
func (s *scenario) sendsUnheard(command func()) {
	s.cutOff("south")
	s.restartHub(0)
	s.wait(time.Minute)
	command()
	s.repair("south")
	s.wait(3 * settle)
}

// suspendWithConsent leaves a job that changes the meaning of its state when it is resumed.
func (s *scenario) suspendWithConsent() {
	s.deploy(sim.OtherMeaning)
	id := s.offers("rollback", "empty", "keep")
	s.succeeds("suspend clicks --wait")
	s.edit(func(spec *flink.Spec) { spec.StateChange = flink.StateChange{ID: id, State: flink.StateEmpty} })
	s.wait(5 * time.Second)
}

func TestAConsentStaysOpenOnItsWayToAnUnheardCluster(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.suspendWithConsent()
		s.sendsUnheard(func() { s.succeeds("move clicks --to south") })
		s.says(stillOpen + ": allow change")
		s.succeeds("resume clicks")
		s.runsClass(sim.OtherMeaning)
	}).check(t)
}

func TestAWithdrawnConsentAllowsNothingInAnUnheardCluster(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.suspendWithConsent()
		s.succeeds(withdraw)
		s.sendsUnheard(func() { s.succeeds("move clicks --to south") })
		s.exitsWith(0, "describe move clicks", "Failed", "cannot take all state of the job")
		s.succeeds("resume clicks")
		s.offers("rollback", "empty", "keep")
	}).check(t)
}

// The run that has used the consent has had no time for a checkpoint, so the job comes back with the state from before it.
func TestAConsentEndsWithItsJobAlsoForAnUnheardCluster(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Checkpointing.Interval = "10m" }, func(s *scenario) {
		s.suspendWithConsent()
		s.succeeds("resume clicks --wait")
		s.succeeds("delete job clicks --policy cancel --wait")
		s.sendsUnheard(func() {
			s.undelete("--cluster south")
			s.succeeds("resume clicks")
		})
		s.offers("empty", "keep")
	}).check(t)
}
