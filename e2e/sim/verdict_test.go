package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// listsVerdict checks that a command lays out the verdict on MAX(cents), and quotes no prose in its place.
func (s *scenario) listsVerdict(command, out string) {
	s.printed(command, out,
		"spec.sql, line 9, INSERT INTO sums: cannot keep its state\n",
		`    Change: the list of aggregates gets "MAX(cents)"`+"\n",
		"    State:  the saved state of the aggregation does not fit the new query\n",
		"    Ways:   a replay is exact\n",
		"  - It is exact.\n", "  - Source carts reaches back to", "  - Totals begin at zero")
	if before, _, _ := strings.Cut(out, "\nConditions\n"); strings.Contains(before, "whose filter differs") {
		s.t.Errorf("waterwheel %s also prints the prose:\n%s", command, out)
	}
}

func (s *scenario) showsVerdict() {
	for _, command := range []string{"why clicks", "describe job clicks"} {
		out, _ := s.run("%s", command)
		s.listsVerdict(command, out)
		s.printed(command, out, "One other statement keeps its state.\n")
	}
	out, code := s.withFile("diff --check -f -", jobName, s.spec())
	if s.listsVerdict("diff --check", out); code != 2 {
		s.t.Errorf("diff --check of the refused spec: exit %d", code)
	}
	if message := s.job.GetStatus().GetSummary().GetMessage(); !strings.Contains(message, "count, whose filter differs") {
		s.t.Errorf("older clients lack the reason: %s", message)
	}
}

var verdicts = map[string]func(*scenario){
	"each command lists it": func(s *scenario) {
		s.runsSQL("SUM(cents)")
		out, _ := s.withFile("diff --check -f -", jobName, s.withSQL("MAX(cents)"))
		s.listsVerdict("diff --check", out)
		s.printed("diff --check", out, "line 8, INSERT INTO mirror: keeps its state, as if the new SQL had always run\n")
		out, _ = s.withFile("apply --wait -f -", jobName, s.withSQL("MAX(cents)"))
		s.listsVerdict("apply --wait", out)
		s.showsVerdict()

		s.succeeds("rollback clicks --wait")
		if v := s.job.GetStatus().GetVerdict(); v != nil {
			s.t.Errorf("after the rollback the status has the verdict %v", v)
		}
	},
	"it outlives a move": func(s *scenario) {
		s.runsSQL("SUM(cents)")
		s.apply(s.withSQL("MAX(cents)"))
		s.wait(15 * time.Second)
		s.moveTo("south")
		s.wait(15 * time.Second)
		s.showsVerdict()
	},
	"the edit resumes a suspended job": func(s *scenario) {
		s.runsSQL("SUM(cents)")
		s.succeeds("suspend clicks --wait")
		edited := s.withSQL("MAX(cents)")
		edited.State = flink.StateRunning
		s.apply(edited)
		s.wait(2 * settle)
		s.showsVerdict()
	},
	"a table that is right only from now on is no cause": func(s *scenario) {
		s.runsSQL("email")
		s.runsSQL("SHA256(email)")
		out, _ := s.run("why clicks")
		s.printed("why", out, "line 8, INSERT INTO mirror: keeps its state, and is right only from now on\n", `Change: the result "email"`)
		if strings.Contains(out, "Cause") {
			s.t.Errorf("why names a cause:\n%s", out)
		}
	},
}

func TestVerdictOnState(t *testing.T) {
	t.Parallel()
	for name, steps := range verdicts {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) { steps(s); s.deleteJob() }).check(t)
		})
	}
}
