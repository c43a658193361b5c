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
