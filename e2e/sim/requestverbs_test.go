package sim_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// restartVerbs give up state by a command, often at a moment when that cannot be done at once.
var restartVerbs = []verb{
	{4, (*scenario).restartWithLoss},
	{4, func(s *scenario) {
		s.obstruct()
		s.restartWithLoss()
		s.waitAMoment()
		pick(s, s.withdraw, s.leave, s.askWhy, s.allowChange, func() { s.deploy(sim.Works) })()
	}},
	{2, func(s *scenario) { s.restartWithLoss(); s.waitAMoment(); pick(s, s.withdraw, s.leave)() }},
	{1, func(s *scenario) { s.leave(); s.waitAMoment(); s.restartWithLoss() }},
	{1, (*scenario).withdraw},
	{1, (*scenario).orphanAndUndelete},
}

// manifestVerbs give up state by a field of the spec, and bring such specs back.
var manifestVerbs = []verb{
	{2, (*scenario).dropOperator},
	{1, func(s *scenario) { s.changeAndReturn(s.dropOperator, func() { s.deploy(sim.Works) }) }},
	{3, (*scenario).changeWithConsent},
	{2, func(s *scenario) { s.changeAndReturn(s.changeWithConsent, s.changeWithConsent) }},
	{2, func(s *scenario) {
		s.deployInMode(pick(s, flink.UpgradeStateless, flink.UpgradeLastState, flink.UpgradeSavepoint))
	}},
	{1, func(s *scenario) {
		s.changeAndReturn(func() { s.deployInMode(flink.UpgradeStateless) }, func() { s.deployInMode(flink.UpgradeSavepoint) })
	}},
	{2, func(s *scenario) { s.revertTo(pick(s, s.applied...)) }},
	{2, (*scenario).replay},
}

// obstruct has the next request wait, or be refused.
func (s *scenario) obstruct() {
	pick(s,
		func() { s.deploy(s.badProgram()) },
		s.changeMeaning,
		func() { s.run("suspend clicks") },
		func() { s.cutOff(s.holder()) },
	)()
	s.wait(pick(s, 0, 5*time.Second))
}

// waitFlags are none, those of a wait that runs out, or those of one that can see the result.
func (s *scenario) waitFlags() string {
	return pick(s, "", "", "--wait --timeout 700ms", "--wait --timeout 45s")
}

func (s *scenario) restartWithLoss() {
	how := pick(s, "--empty", "--empty", "--from", "--from", "--no-savepoint")
	if how == "--from" {
		if s.rand.IntN(2) == 0 {
			s.run("snapshot create clicks --timeout 4500ms")
		}
		path := "file:/nowhere"
		s.withSavepoint(func(f sim.File) { path = f.Path })
		how += " " + path
	}
	s.run("restart clicks %s %s", how, s.waitFlags())
}

// withdraw must succeed if `why` advises it.
func (s *scenario) withdraw() {
	why, _ := s.run("why clicks")
	for _, advice := range command.FindAllStringSubmatch(why, -1) {
		if strings.HasPrefix(advice[1], withdraw) {
			s.obey(pick(s, advice[1], withdraw), why)
			return
		}
	}
	s.run(withdraw)
}

// orphanAndUndelete ends by hand the Flink that the deletion leaves.
func (s *scenario) orphanAndUndelete() {
	if _, code := s.run("delete job clicks --policy orphan"); code != 0 {
		return
	}
	s.awaitDeletion()
	for _, name := range clusterNames {
		for range s.member(name).Place.Alive() {
			s.killFlink(name)
		}
	}
	s.orphan = s.uid()
	s.undelete("--uid", s.orphan)
	s.orphan = ""
}

func (s *scenario) dropOperator() {
	s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.DropsState); spec.AllowNonRestoredState = true })
}

func (s *scenario) deployInMode(mode string) {
	s.edit(func(spec *flink.Spec) {
		s.setProgram(spec, pick(s, sim.Works, sim.Works, sim.Works, s.badProgram()))
		spec.UpgradeMode = mode
	})
}

func (s *scenario) changeWithConsent() {
	s.changeMeaning()
	s.wait(5 * time.Second)
	consent := flink.StateChange{ID: s.refusedID(), State: pick(s, flink.StateKeep, flink.StateEmpty)}
	if consent.ID == "" {
		return
	}
	if s.rand.IntN(4) == 0 {
		s.obstruct()
	}
	if s.rand.IntN(2) == 0 {
		s.edit(func(spec *flink.Spec) { spec.StateChange = consent })
	} else {
		s.run("allow-change clicks --id %s --state %s %s", consent.ID, consent.State, s.waitFlags())
	}
	if s.rand.IntN(4) == 0 {
		s.waitAMoment()
		s.withdraw()
	}
}

// changeAndReturn goes back to a version that gave up state, after a later one has gathered new state.
func (s *scenario) changeAndReturn(first, second func()) {
	first()
	s.wait(2 * settle)
	old := s.spec()
	second()
	s.wait(pick(s, settle/2, 2*settle))
	pick(s, func() { s.revertTo(old) }, func() { s.run("rollback clicks") })()
}

// revertTo applies an old manifest again, by Git if the job has an object.
func (s *scenario) revertTo(old flink.Spec) {
	if s.git == nil {
		s.apply(old)
	} else {
		s.commit(func(spec *flink.Spec) { *spec = old })
	}
}

// replay gives the job SQL first. The next change of its program gives it a jar again.
func (s *scenario) replay() {
	s.versions++
	s.apply(s.withSQL(fmt.Sprint("v", s.versions)))
	s.wait(pick(s, 5*time.Second, 2*settle))
	line := "allow-change clicks --state replay " + pick(s, "", "--since 1h --lose-history totals")
	if id := s.refusedID(); id != "" {
		line += " --id " + id
	}
	s.run("%s %s", line, s.waitFlags())
}

// leaveSQL makes a spec one for a jar.
func leaveSQL(spec *flink.Spec) {
	if spec.SQL = ""; spec.Jar.URI == "" {
		spec.Jar.URI = "local:///opt/flink/usrlib/job.jar"
	}
	if spec.StateChange.State == flink.StateReplay {
		spec.StateChange = flink.StateChange{}
	}
}
