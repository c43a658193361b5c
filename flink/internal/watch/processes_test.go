package watch

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestTheJobManagersReasonIsToldFirstAndEachOnce(t *testing.T) {
	up := flink.ProcessRunning
	s := flink.RunObserved{
		JobManager: flink.Process{State: up, Waiting: "b"},
		TaskManagers: []flink.Process{
			{State: up, Waiting: "c"}, {State: up, Waiting: "a"}, {State: up, Waiting: "c"}, {State: up}, {State: flink.ProcessExited, Waiting: "d"},
		},
	}
	if got := strings.Join(Waiting(s, false), " "); got != "b c a" {
		t.Errorf("told %s", got)
	}
	if n := Working(s); n != 1 {
		t.Errorf("%d TaskManagers work, want 1", n)
	}
}
