package watch_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

func TestARestIsNoMissingCheckpoint(t *testing.T) {
	last := time.Unix(1e9, 0)
	progress := watch.Progress{Every: 10 * time.Second, Timeout: time.Minute, Since: last, RunsSince: last, Began: last.Add(-time.Hour)}
	for _, c := range []struct {
		mayRest   bool
		failure   string
		since     time.Duration
		isOverdue bool
	}{
		{false, "", 2 * time.Minute, true},
		{true, "", 6 * time.Minute, false},
		{true, "", 7 * time.Minute, true},
		{true, "Checkpoint expired", 2 * time.Minute, true},
	} {
		if said := progress.Overdue(flink.JobObserved{CheckpointFailure: c.failure}, c.mayRest, last.Add(c.since)); (said != "") != c.isOverdue {
			t.Errorf("%+v: %q", c, said)
		}
	}
}
