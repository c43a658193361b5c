package sim_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// In each of these, a request that has ended gets a chance to act. The oracle forbids that.
var endedRequests = map[string]func(*scenario){
	"an edit follows a failed empty restart": func(s *scenario) {
		s.failsToRestart("--empty")
		s.wait(time.Hour)
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
	},
	"an edit follows a refused empty restart that nobody waited for": func(s *scenario) {
		s.deploy(sim.Throws)
		s.succeeds("restart clicks --empty")
		s.wait(settle)
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
	},
	"an edit follows a failed restart from a snapshot": func(s *scenario) {
		s.failsToRestart("--from " + s.oldSavepoint())
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
	},
	"a rollback follows a failed restart from a snapshot": func(s *scenario) {
		s.failsToRestart("--from " + s.oldSavepoint())
		s.succeeds("rollback clicks")
		s.runsClass(sim.Works)
	},
	"an edit follows a failed restart without a savepoint": func(s *scenario) {
		s.failsToRestart("--no-savepoint")
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
		if from := s.startedFrom(); from.Kind != flink.KindSavepoint {
			s.t.Errorf("the edit has started from %s, want a savepoint", from.Path)
		}
	},
	"a rollback leads to a version with allowNonRestoredState": func(s *scenario) {
		s.dropOperator()
		s.runsClass(sim.DropsState)
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
		s.exitsWith(cli.ExitError, "rollback clicks --wait")
	},
	"a rollback leads to a stateless version": func(s *scenario) {
		for _, mode := range []string{flink.UpgradeStateless, flink.UpgradeSavepoint} {
			s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = mode })
			s.runsClass(sim.Works)
		}
		s.succeeds("rollback clicks --wait")
	},
	"an old manifest has a used consent": func(s *scenario) {
		s.repeatsChange(func(spec flink.Spec) { s.apply(spec) })
	},
	"a reverted commit has a used consent": func(s *scenario) {
		s.repeatsChange(func(spec flink.Spec) { s.commit(func(object *flink.Spec) { *object = spec }) })
	},
	"a request is withdrawn after a failover of its suspended job": func(s *scenario) {
		s.suspendWithEmptyRestart()
		s.loseHolder()
		s.wait(settle)
		s.succeeds(withdraw)
		s.succeeds("resume clicks --wait")
	},
	"a refused restart has overtaken the request that a failover took along": func(s *scenario) {
		s.suspendWithEmptyRestart()
		s.loseHolder()
		s.wait(settle)
		s.succeeds("restart clicks --from file:/nowhere")
		s.exitsWith(cli.ExitError, "resume clicks --wait")
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
	},
	"a failover starts a stateless version whose stateful successor is refused": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = flink.UpgradeStateless })
		s.runsClass(sim.Works)
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.Throws); spec.UpgradeMode = flink.UpgradeSavepoint })
		s.wait(settle)
		s.loseHolder()
		s.runsWithState()
	},
	"a move makes a stateless job stateful": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.UpgradeMode = flink.UpgradeStateless })
		s.wait(settle)
		s.edit(func(spec *flink.Spec) { spec.Cluster, spec.UpgradeMode = "south", flink.UpgradeSavepoint })
		s.runsWithState()
	},
	"a failover starts a version with allowNonRestoredState after an unseen edit": func(s *scenario) {
		s.dropOperator()
		s.wait(15 * time.Second)
		s.deploy(sim.Works)
		s.wait(time.Second)
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
	},
	"an undelete follows an edit that never ran": func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		s.deploy(sim.Throws)
		s.wait(5 * time.Second)
		s.deleteAndUndelete("savepoint")
		s.succeeds("resume clicks")
		s.runsClass(sim.Works)
	},
}

func TestACommandCountsOnce(t *testing.T) {
	t.Parallel()
	for name, steps := range endedRequests {
		t.Run(name, func(t *testing.T) { play(t, nil, steps).check(t) })
	}
}

// Each of these has an empty restart wait, and calls decide while it is open.
var waitingRestarts = map[string]func(s *scenario, decide func()){
	"its cluster is cut off": func(s *scenario, decide func()) {
		s.cutOff("north")
		s.exitsWith(cli.ExitTimeout, "restart clicks --empty --wait --timeout 5s", stillOpen)
		s.wait(time.Minute)
		decide()
		s.repair("north")
	},
	"its cluster has it, and is cut off": func(s *scenario, decide func()) {
		s.suspendWithEmptyRestart()
		s.cutOff("north")
		decide()
		s.succeeds("resume clicks")
		s.wait(time.Minute)
		s.repair("north")
	},
	"the job moves": func(s *scenario, decide func()) {
		s.suspendWithEmptyRestart()
		s.cutOff("south")
		s.succeeds("move clicks --to south")
		s.exitsWith(cli.ExitConflict, withdraw, "mov")
		s.succeeds("move clicks --cancel")
		s.repair("south")
		s.wait(time.Minute)
		decide()
	},
	"the job has moved": func(s *scenario, decide func()) {
		s.suspendWithEmptyRestart()
		s.moveTo("south")
		s.wait(settle)
		decide()
	},
	"the hub is restored before the decision": func(s *scenario, decide func()) {
		backup := s.backUp()
		s.suspendWithEmptyRestart()
		s.restore(backup)
		decide()
	},
	"the hub is restored after the decision": func(s *scenario, decide func()) {
		s.suspendWithEmptyRestart()
		backup := s.backUp()
		decide()
		s.restore(backup)
	},
}

func TestAnOpenRestartActsUnlessItIsWithdrawn(t *testing.T) {
	t.Parallel()
	for name, steps := range waitingRestarts {
		for _, withdraws := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, withdrawn %t", name, withdraws), func(t *testing.T) {
				play(t, nil, func(s *scenario) {
					steps(s, func() {
						if s.says("waterwheel " + withdraw); withdraws {
							s.succeeds(withdraw)
						}
					})
					s.succeeds("resume clicks")
					s.wait(time.Minute)
					s.runsClass(sim.Works)
					if hasActed := len(s.requests((*request).hasActed)) > 0; hasActed == withdraws {
						s.breaks(countsOnce, "the job has started empty: %t", hasActed)
					}
					if why, _ := s.run("why clicks"); strings.Contains(why, withdraw) {
						s.breaks(countsOnce, "the request is still shown")
					}
				}).check(t)
			})
		}
	}
}

// The oracle must see each kind of loss. Here the user asks for them behind its back.
func TestTheOracleForbidsEachLossWithoutARequest(t *testing.T) {
	t.Parallel()
	for want, cause := range map[loss]func(*scenario){
		emptyStart:       func(s *scenario) { s.succeeds("restart clicks --empty") },
		otherSnapshot:    func(s *scenario) { s.succeeds("restart clicks --from " + s.oldSavepoint()) },
		droppedOperators: (*scenario).dropOperator,
		changedState:     func(s *scenario) { s.deploy(sim.OtherMeaning); s.wait(5 * time.Second); s.allowChange() },
	} {
		r := play(t, nil, func(s *scenario) {
			cause(s)
			s.endRequests("is hidden", (*request).isOpen)
			s.deliverEnds()
			s.wait(settle)
			s.deleteJob()
		})
		if !strings.Contains(r.String(), fmt.Sprintf("BROKEN: %s: %s", countsOnce, want)) {
			t.Errorf("the oracle allows %s:\n%s", want, r)
		}
	}
}

func (s *scenario) failsToRestart(flags string) {
	s.deploy(sim.Throws)
	s.wait(10 * time.Second)
	s.exitsWith(cli.ExitError, "restart clicks --wait "+flags)
	if s.hasOpen((*request).isRestart) {
		s.breaks(countsOnce, "the restart has failed, and is shown as open")
	}
}

func (s *scenario) oldSavepoint() (path string) {
	s.succeeds("snapshot create clicks")
	s.withSavepoint(func(f sim.File) { path = f.Path })
	s.wait(settle)
	return path
}

func (s *scenario) startedFrom() (from sim.File) {
	run := s.shownRun()
	s.oracle.with(func() { from = s.oracle.working[run].File })
	return from
}

func (s *scenario) runsWithState() {
	if s.wait(settle); s.startedFrom().IsZero() {
		s.t.Errorf("the job does not run from a snapshot: %s", s.job.GetStatus().GetMessage())
	}
}

// repeatsChange allows a change and its reversal in manifests, and sends the first one again. That needs a new consent.
func (s *scenario) repeatsChange(send func(flink.Spec)) {
	allow := func(spec flink.Spec) flink.Spec {
		send(spec)
		spec.StateChange = flink.StateChange{ID: s.offers("rollback", "empty", "keep"), State: flink.StateEmpty}
		if spec.StateChange.ID != "" {
			send(spec)
		}
		s.runsClass(spec.Jar.EntryClass)
		return spec
	}
	change, reversal := s.spec(), s.spec()
	s.setProgram(&change, sim.OtherMeaning)
	s.setProgram(&reversal, sim.Works)
	first := allow(change)
	allow(reversal)
	if again := allow(first); again.StateChange == first.StateChange {
		s.t.Errorf("the second refusal has the id of the first, %s", first.StateChange.ID)
	}
}

func (s *scenario) suspendWithEmptyRestart() {
	s.succeeds("suspend clicks --wait")
	s.succeeds("restart clicks --empty")
	s.wait(5 * time.Second)
}

func (s *scenario) backUp() string {
	file := filepath.Join(memoryDir(s.t), "hub.backup")
	s.succeeds("backup " + file)
	return file
}
