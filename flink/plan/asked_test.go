package plan_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// A system that is away would else keep the job from its last good version.
func TestTheCheckOfAnEditAsksOtherSystemsAndThatOfItsRollbackDoesNot(t *testing.T) {
	s := newScript()
	do := func(line string) {
		if err := s.do(line); err != nil {
			t.Fatal(err)
		}
	}
	do("run 3m")
	var asks []bool
	for _, line := range []string{"order class=com.example.New", "trip com.example.Bug: no", "trip com.example.Bug: no"} {
		do(line)
		for range 20 {
			if check, is := s.w.pass().Action.(plan.Preflight); is {
				asks = append(asks, check.Program.Edit)
			}
			s.w.advance(s.w.now.Add(time.Second))
		}
	}
	if !slices.Equal(asks, []bool{true, false}) {
		t.Errorf("the checks of edit and rollback ask: %v", asks)
	}
}

func TestAStartAsksOtherSystemsOnlyForAVersionThatHasNeitherRunNorBeenChecked(t *testing.T) {
	const refuse = "fault submit-program dev.waterwheel.sql.StatementException: spec.sql: line 1, column 1: table a, option 'x': no"
	for name, c := range map[string]struct {
		before []string
		line   string
		asks   bool
	}{
		"new job":               {nil, "order state=running", true},
		"new job, refused once": {[]string{refuse, "run 1m", "fault off"}, "restart", true},
		"restart":               {[]string{"run 3m"}, "restart", false},
		"restart without state": {[]string{"run 3m"}, "restart --empty", false},
		"checked edit":          {[]string{"run 3m"}, "order class=com.example.New", false},
		"resume":                {[]string{"run 3m", "order state=suspended", "run 1m"}, "order state=running", false},
		"edit at rest":          {[]string{"run 3m", "order state=suspended", "run 1m"}, "order state=running class=com.example.New", true},
		"arrival": {
			[]string{"order state=suspended", "snapshot /s/old/chk-7", "next-term", "restart --from /s/old/chk-7", "run 5s"}, "order state=running", false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript()
			for _, line := range append(c.before, c.line) {
				if err := s.do(line); err != nil {
					t.Fatal(err)
				}
			}
			for range 60 {
				if start, is := s.w.pass().Action.(plan.Submit); is {
					if start.Submission.Edit != c.asks {
						t.Errorf("the start asks: %t", !c.asks)
					}
					return
				}
				s.w.advance(s.w.now.Add(time.Second))
			}
			t.Fatal("the job has not started")
		})
	}
}
