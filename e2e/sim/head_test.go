package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// departures take a job to another cluster, or give it another uid.
var departures = map[string]func(*scenario){
	"a move": func(s *scenario) { s.moveTo("south") },
	"two moves": func(s *scenario) {
		s.moveTo("south")
		s.wait(settle)
		s.moveTo("west")
	},
	"a failover": (*scenario).loseHolder,
	"a move and a failover": func(s *scenario) {
		s.moveTo("south")
		s.wait(settle)
		s.loseHolder()
	},
	"an undelete": func(s *scenario) { s.deleteAndUndelete("cancel") },
}

func playEachDeparture(t *testing.T, steps func(s *scenario, depart func())) {
	t.Helper()
	for name, depart := range departures {
		for _, mode := range []string{"", flink.FailoverManual} {
			t.Run(fmt.Sprintf("%s, fenced %t", name, mode != ""), func(t *testing.T) {
				t.Parallel()
				play(t, func(spec *flink.Spec) { spec.Failover.Mode = mode }, func(s *scenario) {
					steps(s, func() {
						depart(s)
						s.wait(2 * settle)
					})
				}).check(t)
			})
		}
	}
}

func (s *scenario) setMode(mode string) {
	s.edit(func(spec *flink.Spec) { spec.UpgradeMode = mode })
	s.wait(5 * time.Second)
}

func TestAJobKeepsItsStateUntilAStatelessVersionHasSaved(t *testing.T) {
	t.Parallel()
	playEachDeparture(t, func(s *scenario, depart func()) {
		s.succeeds("suspend clicks --wait")
		saved := s.job.GetStatus().GetSnapshot().GetPath()
		s.setMode(flink.UpgradeStateless)
		depart()
		s.setMode(flink.UpgradeSavepoint)
		s.succeeds("resume clicks --wait")
		if from := s.startedFrom(); from.Path != saved {
			s.breaks(newestState, "the job has started from %q, want %s", from.Path, saved)
		}
	})
}

func TestAStatelessVersionStartsEmptyWhereItArrives(t *testing.T) {
	t.Parallel()
	playEachDeparture(t, func(s *scenario, depart func()) {
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = flink.UpgradeStateless })
		s.runsClass(sim.Works)
		depart()
		s.runsClass(sim.Works)
		if from := s.startedFrom(); !from.IsZero() {
			s.breaks(newestState, "the job has started from %s, want no state", from.Path)
		}
		if out, _ := s.world.Command(s.t.Context(), "", "describe", "move", jobName); s.job.GetStatus().HasMove() {
			s.omits(out, "Snapshot:")
		}
	})
}

// The stateless run has begun, and has had no time for a checkpoint.
func TestAJobKeepsItsStateWhileAStatelessVersionOnlyRuns(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a move", "a failover"} {
		t.Run(name, func(t *testing.T) {
			play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
				s.succeeds("suspend clicks --wait")
				saved := s.job.GetStatus().GetSnapshot().GetPath()
				s.edit(func(spec *flink.Spec) { spec.UpgradeMode, spec.Checkpointing.Interval = flink.UpgradeStateless, "10m" })
				s.succeeds("resume clicks --wait")
				s.succeeds("suspend clicks --wait")
				departures[name](s)
				s.wait(2 * settle)
				s.edit(func(spec *flink.Spec) { spec.UpgradeMode, spec.Checkpointing.Interval = flink.UpgradeSavepoint, "10s" })
				s.succeeds("resume clicks --wait")
				if from := s.startedFrom(); from.Path != saved {
					s.breaks(newestState, "the job has started from %q, want %s", from.Path, saved)
				}
			}).check(t)
		})
	}
}

// The cut-off cluster may have used the consent. Only its state could tell, and the person gives that state up.
func TestASnapshotThatIsNamedAroundAFailoverEndsAnOpenConsent(t *testing.T) {
	t.Parallel()
	for name, steps := range map[string]func(s *scenario, restart func()){
		"during it": func(s *scenario, restart func()) {
			s.stopAgent("south")
			s.failOver("south")
			restart()
			s.startAgent("south")
		},
		"after it": func(s *scenario, restart func()) {
			s.succeeds("suspend clicks")
			s.failOver("south")
			s.wait(2 * settle)
			restart()
			s.succeeds("resume clicks")
		},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
				before := s.oldSavepoint()
				s.deploy(sim.OtherMeaning)
				s.succeeds("allow-change clicks --state empty --wait=false --id " + s.offers("rollback", "empty", "keep"))
				s.wait(time.Second)
				s.cutOff("north")
				s.wait(2 * settle)
				if len(s.requests(func(r *request) bool { return r.isUsed })) == 0 {
					s.t.Error("the cut-off cluster has not used the consent")
				}
				steps(s, func() { s.succeeds("restart clicks --from " + before) })
				s.wait(2 * settle)
			}).check(t)
		})
	}
}

// The hub has ordered the stateless version, so a start without state is no riddle to the failover.
func TestAFailoverKeepsTheStateBesideAStatelessRunThatWasNeverReported(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		saved := s.job.GetStatus().GetSnapshot().GetPath()
		s.edit(func(spec *flink.Spec) {
			spec.UpgradeMode, spec.Checkpointing.Interval, spec.State = flink.UpgradeStateless, "10m", flink.StateRunning
		})
		s.wait(100 * time.Millisecond)
		s.cutOff("north")
		s.wait(5 * time.Second)
		s.succeeds("suspend clicks")
		s.wait(time.Minute)
		s.failOver("south")
		s.wait(2 * settle)
		s.edit(func(spec *flink.Spec) { spec.UpgradeMode, spec.Checkpointing.Interval = flink.UpgradeSavepoint, "10s" })
		s.succeeds("resume clicks --wait")
		if from := s.startedFrom(); from.Path != saved {
			s.breaks(newestState, "the job has started from %q, want %s", from.Path, saved)
		}
	}).check(t)
}

// The stateless runs report no snapshot, and have had no time for a checkpoint. So only the head names the job's state.
func TestAFailoverKeepsTheStateBesideAStatelessVersionThatHasReturned(t *testing.T) {
	t.Parallel()
	rescues := map[string]func(*scenario){
		"a failover":         func(s *scenario) { s.wait(time.Minute); s.failOver("west") },
		"a replaced cluster": func(s *scenario) { s.join("south", true) },
	}
	for name, rescue := range rescues {
		for _, mode := range []string{"", flink.FailoverManual} {
			t.Run(fmt.Sprintf("%s, fenced %t", name, mode != ""), func(t *testing.T) {
				t.Parallel()
				play(t, func(spec *flink.Spec) { spec.Failover.Mode = mode }, func(s *scenario) {
					s.setMode(flink.UpgradeStateless)
					s.wait(2 * settle)
					s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Crashes); spec.Cluster = "south" })
					s.wait(15 * time.Second)
					s.says("Generation 2 runs again")
					saved := s.newestPath()
					s.destroy("south")
					s.succeeds("suspend clicks")
					rescue(s)
					s.wait(4 * settle)
					s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = flink.UpgradeSavepoint })
					s.succeeds("resume clicks --wait")
					if from := s.startedFrom(); from.Path != saved {
						s.breaks(newestState, "the job has started from %q, want %s", from.Path, saved)
					}
				}).check(t)
			})
		}
	}
}

func TestTheOracleForbidsAdviceOfAnOlderSnapshot(t *testing.T) {
	t.Parallel()
	for _, isOlder := range []bool{true, false} {
		r := play(t, func(*flink.Spec) {}, func(s *scenario) {
			advised := s.oldSavepoint()
			if !isOlder {
				advised = s.newestPath()
			}
			s.remedies("Candidates, the likeliest first: " + advised)
		})
		if slices.Contains(r.broken, newestState) != isOlder {
			t.Errorf("the advice is an older snapshot: %t, and the oracle finds %q", isOlder, r.broken)
		}
	}
}

func TestAnEditStartsNoJobInTheTermOfAReplacedCluster(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
		lost := s.shownRun().Term
		s.replaceUntilReported("north")
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = flink.UpgradeStateless })
		s.wait(2 * settle)
		s.runsClass(sim.Works)
		if term := s.shownRun().Term; term <= lost {
			s.t.Errorf("the job runs in term %d, which the lost cluster had:\n%s", term, s.story())
		}
	}).check(t)
}

func TestAJobKeepsItsStateUntilTheChoiceOfAFailoverHasSaved(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
		older := s.oldSavepoint()
		s.powerOff("north")
		s.wait(35 * time.Second)
		newest := s.newestPath()
		s.stopAgent("south")
		s.failOver("south")
		s.deploy(sim.Crashes)
		s.succeeds("restart clicks --from " + older)
		s.startAgent("south")
		s.wait(2 * settle)
		s.says("Generation 1 runs again")
		if from := s.startedFrom(); from.Path != newest {
			s.breaks(newestState, "the job has started from %q, want %s", from.Path, newest)
		}
	}).check(t)
}

func TestAJobWhoseOwnStateIsGoneSaysWhyItsRestartHasFailed(t *testing.T) {
	t.Parallel()
	play(t, func(*flink.Spec) {}, func(s *scenario) {
		withOperator := s.oldSavepoint()
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.DropsState); spec.AllowNonRestoredState = true })
		s.wait(2 * settle)
		s.edit(func(spec *flink.Spec) { spec.AllowNonRestoredState = false })
		s.wait(2 * settle)
		s.succeeds("suspend clicks --wait")
		s.storage.Lose(slices.DeleteFunc(s.filesOfAllUIDs(), func(f sim.File) bool { return f.Path == withOperator }))
		s.run("resume clicks")
		s.wait(2 * settle)
		s.says("The snapshot to start from is not there")

		s.run("restart clicks --from %s", withOperator)
		s.wait(2 * settle)
		s.says("has state of an operator that the new program lacks")
		s.says("But the job's own snapshot")

		s.edit(func(spec *flink.Spec) { spec.AllowNonRestoredState = true })
		s.run("restart clicks --from %s", withOperator)
		s.runsClass(sim.DropsState)
	}).check(t)
}

func TestAJobWhoseFailoverIsCanceledDoesNotRunInTheTermOfAReplacedCluster(t *testing.T) {
	t.Parallel()
	for name, reportsAfter := range map[string]time.Duration{"it reports at once": 0, "it reports after the failover has ended": time.Minute} {
		t.Run(name, func(t *testing.T) {
			play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, func(s *scenario) {
				lost := s.shownRun().Term
				s.destroy("north")
				s.wait(time.Minute)
				s.must(s.world.Invite(s.t.Context(), s.member("north"), true))
				s.startAgent("north")
				for i := 0; i < 5000 && !s.connected("north"); i++ {
					s.wait(time.Millisecond)
				}
				s.cutOff("north") // it has joined, and has reported nothing
				s.wait(time.Minute)
				s.failOver("south")
				s.cutOff("south")
				s.succeeds("move clicks --cancel")
				s.repair("south")
				s.wait(reportsAfter)
				s.repair("north")
				s.wait(2 * settle)
				s.runsWithState()
				if term := s.shownRun().Term; term <= lost {
					s.t.Errorf("the job is in term %d, which the lost cluster had:\n%s", term, s.story())
				}
			}).check(t)
		})
	}
}

func TestAStatelessVersionReturnsAfterTwoFailoversOfAJobThatWasToStartEmpty(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		s.succeeds("restart clicks --empty")
		s.setMode(flink.UpgradeStateless)
		s.loseTo("south")
		s.deploy(sim.Crashes)
		s.loseTo("west")
		s.setState(flink.StateRunning)
		s.wait(2 * settle)
		s.says("was rolled back")
	}).check(t)
}

func TestWhyNamesTheEarlierVersionThatCannotStartInPlaceOfAnEdit(t *testing.T) {
	t.Parallel()
	play(t, usePassword, func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		s.edit(func(spec *flink.Spec) { spec.Env = nil })
		s.replace("north")
		s.wait(time.Minute)
		s.setState(flink.StateRunning)
		s.wait(5 * time.Second)
		s.succeeds("suspend clicks --wait")
		s.deploy(sim.ChangesType)
		s.setState(flink.StateRunning)
		s.wait(10 * time.Minute)
		s.says("What fails is generation 2, since generation 8 was refused")
		s.says("waterwheel " + setPassword)
		s.setPassword()
		s.wait(10 * time.Minute)
		s.runsWithState()
	}).check(t)
}

func TestWhyNamesTheRefusalOfAnEditWhileHealingHasStoppedTheVersionBeforeIt(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.deploy(sim.CrashesWithState)
		s.wait(3 * time.Second)
		s.deleteAndUndelete("savepoint") // so the job has no version that has settled
		s.wait(3 * time.Second)
		s.deploy(sim.Works)
		s.wait(6 * time.Minute)
		s.says("The healing rule same-failure has stopped it")
		const refusal = "What fails is generation 1, since generation 2 was refused: the new program has no operator for state of the job"
		s.says(refusal)
		if message := s.job.GetStatus().GetMessage(); !strings.Contains(message, refusal) {
			t.Errorf("the status says %q, want %q in it", message, refusal)
		}
		s.says("give up that state with spec.allowNonRestoredState")
		s.edit(func(spec *flink.Spec) { spec.AllowNonRestoredState = true })
		s.runsClass(sim.Works)
	}).check(t)
}
