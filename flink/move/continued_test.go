package move_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/move"
)

func TestARestoredHubAsksAPersonIfAnotherJobHasContinuedTheState(t *testing.T) {
	newest := checkpointOf("t3/r1", "6")
	for name, c := range map[string]struct{ isRestored, isContinued, waits bool }{
		"the hub may have lost an undelete":       {isRestored: true, isContinued: true, waits: true},
		"the hub knows that the job is not gone":  {isContinued: true},
		"no other job has begun from its storage": {isRestored: true},
	} {
		m, sign := fencing(), lastRun(1, "")
		m.LostTerms, sign.Continued = c.isRestored, c.isContinued
		m, _ = move.Next(m, marks(m, sign, newest))
		advisesRecord := strings.Contains(m.Why, below+"/fences/continued") && !strings.Contains(m.Why, newest.Path)
		switch {
		case c.waits && (m.Phase != move.Preparing || !advisesRecord):
			t.Errorf("%s: %s, and says %q; want it to wait, and name the record instead of a snapshot", name, m.Phase, m.Why)
		case !c.waits && (m.Phase != move.Starting || m.StartsFrom() != newest.Path):
			t.Errorf("%s: %s from %q, want %q: %s", name, m.Phase, m.StartsFrom(), newest.Path, m.Why)
		}
	}
}
