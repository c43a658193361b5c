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

var refusedChanges = map[string]func(*scenario){
	"it is undone": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		s.offers("rollback", "empty", "keep")
		s.says("count: cannot keep its state\n    Change: its filter differs\n    Ways:   you can let it start empty\n")
		s.succeeds("rollback clicks --wait")
		s.runsClass(sim.Works)
	},
	"only its own id allows it": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		id := s.offers("rollback", "empty", "keep")
		if out, code := s.run("allow-change clicks --id 000000000000 --state empty"); code == 0 || s.spec().StateChange.ID != "" {
			s.t.Errorf("another id is taken: %s", out)
		}
		for range 2 { // the second time nothing changes
			s.succeeds("allow-change clicks --id " + id + " --state empty --wait")
		}
		s.runsClass(sim.OtherMeaning)
		if audit, _ := s.run("audit"); !strings.Contains(audit, "allows change "+id+" with state: empty for source; count") {
			s.t.Errorf("the audit log lacks the consent:\n%s", audit)
		}
	},
	"it is allowed while a later edit is checked": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		id := s.offers("rollback", "empty", "keep")
		s.deploy(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state keep --id " + id)
		s.runsClass(sim.OtherMeaning)
	},
	"it is allowed while a later edit of the stopped job starts": func(s *scenario) {
		id := s.stopsForChange()
		s.deploy(sim.OtherMeaning)
		s.wait(100 * time.Millisecond)
		s.succeeds("allow-change clicks --state keep --id " + id)
		s.runsClass(sim.OtherMeaning)
	},
	"it is allowed while a restart of the stopped job tries it again": func(s *scenario) {
		id := s.stopsForChange()
		s.succeeds("restart clicks")
		s.succeeds("allow-change clicks --state keep --id " + id)
		s.runsClass(sim.OtherMeaning)
	},
	"it is allowed while a restart of the running job tries it again": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		id := s.offers("rollback", "empty", "keep")
		s.stopAgent("north")
		s.succeeds("restart clicks")
		s.succeeds("allow-change clicks --state keep --id " + id)
		s.startAgent("north")
		s.runsClass(sim.OtherMeaning)
	},
	"there is none": func(s *scenario) {
		if out, _ := s.run("allow-change clicks --state keep --id 000000000000"); !strings.Contains(out, "has no refused change now") {
			s.t.Errorf("allow-change says: %s", out)
		}
	},
	"another id allows nothing while an edit is checked": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state keep --id 000000000000")
		s.offers("rollback", "empty", "keep")
		s.succeeds("rollback clicks --wait")
		s.runsClass(sim.Works)
	},
	"a check shows the line for the manifest": func(s *scenario) {
		spec := s.spec()
		s.setProgram(&spec, sim.OtherMeaning)
		out, code := s.withFile("diff --check -f -", jobName, spec)
		spec.StateChange = flink.StateChange{ID: s.job.GetStatus().GetCheck().GetRefusedChange().GetId(), State: flink.StateKeep}
		if code != 2 || !strings.Contains(out, fmt.Sprintf("add `stateChange: %s` to the spec", spec.StateChange)) {
			s.t.Errorf("exit %d: %s", code, out)
		}
		s.apply(spec)
		s.runsClass(sim.OtherMeaning)
	},
	"a cold switch rolls back": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Switch = flink.SwitchCold; s.setProgram(spec, sim.OtherMeaning) })
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.OtherMeaning)
	},
	"the ways outlive a move": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		s.offers("rollback", "empty", "keep")
		s.moveTo("south")
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.OtherMeaning)
	},
	"it comes with a move": func(s *scenario) {
		spec := s.spec()
		spec.Cluster = "south"
		s.setProgram(&spec, sim.OtherMeaning)
		s.apply(spec)
		s.wait(20 * time.Second)
		spec.StateChange = flink.StateChange{ID: flink.ChangeID("", sim.OtherMeaning), State: flink.StateEmpty}
		if why := s.job.GetStatus().GetMove().GetMessage(); !strings.Contains(why, "stateChange: "+spec.StateChange.String()) {
			s.t.Errorf("the move says %q", why)
		}
		s.apply(spec)
		s.arrivesIn("south")
		s.runsClass(sim.OtherMeaning)
	},
	"the way back is refused": func(s *scenario) {
		s.deploy(sim.CrashesInMeaning)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.wait(2 * settle)
		s.says("to the spec of generation 1")
		s.succeeds("allow-change clicks --state empty --id " + s.offers("empty", "keep"))
		s.runsClass(sim.Works)
	},
	"the version before it has never worked": func(s *scenario) {
		s.deploy(sim.CrashesInMeaning)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.wait(5 * time.Second)
		s.deleteAndUndelete("savepoint")
		s.wait(5 * time.Second)
		s.deploy(sim.Works)
		s.until(func() bool { return s.job.GetStatus().GetState() == string(flink.Failed) })
		s.succeeds("allow-change clicks --state empty --id " + s.offers("empty", "keep"))
		s.runsClass(sim.Works)
	},
	"its ways stay open if the last good version cannot take the state either": func(s *scenario) {
		s.deploy(sim.CrashesWithState)
		s.wait(2 * settle)
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.OtherMeaning); spec.AllowNonRestoredState = true })
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.OtherMeaning)
	},
	"neither of the two versions before it can take the state": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.DropsState); spec.AllowNonRestoredState = true })
		s.wait(2 * settle)
		s.edit(func(spec *flink.Spec) { s.setProgram(spec, sim.ChangesType); spec.AllowNonRestoredState = false })
		s.succeeds("restart clicks --empty --wait")
		s.wait(2 * time.Second)
		s.deploy(sim.OtherMeaning)
		s.wait(2 * settle)
		if st := s.job.GetStatus(); st.GetState() != string(flink.Failed) {
			s.t.Errorf("the job is %s, want that it waits for a person: %s", st.GetState(), st.GetMessage())
		}
		s.says("Generation 3 cannot take the job's newest state. Generation 2 cannot take the job's newest state. To continue")
		s.succeeds("restart clicks --empty --wait")
		s.runsClass(sim.OtherMeaning)
	},
	"the way back does not use its consent a second time": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state empty --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.OtherMeaning)
		s.deploy(sim.CrashesLate)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.wait(2 * settle)
		s.offers("empty", "keep")
		s.says("Stopped")
	},
	"the target of a failover refuses the way back": func(s *scenario) {
		s.deploy(sim.CrashesInMeaning)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.wait(2 * settle)
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		for s.holder() != "south" {
			s.wait(50 * time.Millisecond)
		}
		s.deploy(sim.ChangesType) // before the program that wrote the state has run there
		s.wait(2 * settle)
		s.succeeds("allow-change clicks --state empty --id " + s.offers("rollback", "empty", "keep")) // for the newest spec
		s.wait(2 * settle)
		s.says("no longer fits its saved state")
		s.says("The failover is blocked")
		s.says("to the spec of generation 1")
		s.succeeds("allow-change clicks --state empty --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.Works)
		s.repair("north")
	},
	"it is allowed while the target of a failover checks a later edit": func(s *scenario) {
		s.cutOff("south")
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.deploy(sim.OtherMeaning)
		s.repair("south")
		s.wait(2 * settle)
		id := s.offers("rollback", "empty", "keep")
		s.deploy(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state keep --id " + id)
		s.runsClass(sim.OtherMeaning)
		s.repair("north")
	},
	"the target of a failover refuses an edit": func(s *scenario) {
		s.cutOff("south")
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.deploy(sim.OtherMeaning)
		s.repair("south")
		s.wait(2 * settle)
		s.succeeds("allow-change clicks --state keep --wait --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.OtherMeaning)
		s.repair("north")
	},
}

func TestRefusedChange(t *testing.T) {
	t.Parallel()
	for name, steps := range refusedChanges {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) { steps(s); s.deleteJob() }).check(t)
		})
	}
}

// stopsForChange leaves the job stopped for a refused change, with no version to go back to, and returns the id of the change.
func (s *scenario) stopsForChange() string {
	s.deleteAndUndelete("cancel")
	s.edit(func(spec *flink.Spec) { spec.State = flink.StateRunning; s.setProgram(spec, sim.OtherMeaning) })
	s.wait(15 * time.Second)
	s.says("Stopped")
	return s.job.GetStatus().GetRefusedChange().GetId()
}

// offers checks the ways that the status gives as remedies and in its sentence, and returns the id of the change.
func (s *scenario) offers(want ...string) string {
	s.wait(15 * time.Second)
	var got []string
	for _, r := range s.job.GetStatus().GetSummary().GetRemedies() {
		switch r.GetAction() {
		case "rollback":
			got = append(got, "rollback")
		case "allow-change":
			got = append(got, r.GetStateChange().GetState())
		default:
			continue
		}
		s.says(strings.TrimSuffix(r.GetCommand(), " --tenant default"))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the ways are %v, want %v: %s", got, want, s.job.GetStatus().GetMessage())
	}
	return s.job.GetStatus().GetRefusedChange().GetId()
}

func (s *scenario) succeeds(line string) {
	if out, code := s.run("%s", line); code != 0 {
		s.t.Errorf("waterwheel %s: exit %d: %s", line, code, out)
	}
}

func (s *scenario) runsClass(class string) {
	s.wait(2 * settle)
	if spec, ok := s.running(); !ok || spec.Jar.EntryClass != class || !s.job.GetStatus().GetSummary().GetReady() {
		s.t.Errorf("%s runs, want %s: %s", spec.Jar.EntryClass, class, s.job.GetStatus().GetMessage())
	}
}
