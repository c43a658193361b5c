package move_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func TestFailoverIgnoresFileTimesAndUncommittedSavepoints(t *testing.T) {
	checkpoint := func(run string, n int) flink.Stored {
		return flink.Stored{Name: run, Path: fmt.Sprintf("%s/%s/checkpoints/a/chk-%d", below, run, n)}
	}
	savepoint := func(name string, n int64) flink.Stored {
		return flink.Stored{Name: "savepoints/" + name, Path: below + "/savepoints/" + name + "/sp", Number: n}
	}
	for _, c := range []struct{ want, other flink.Stored }{
		{checkpoint("t3/r1", 4), savepoint("t3-r1-timed-20260101t000000", 5)},
		{checkpoint("t3/r1", 4), savepoint("t3-r2-asked-7", 5)},
		{checkpoint("t3/r10", 1), checkpoint("t3/r9", 80)},
		{checkpoint("t3/r2", 1), savepoint("t3-r1-0", 0)},
		{savepoint("t3-r1-0", 5), checkpoint("t3/r1", 4)},
		{checkpoint("t3/r1", 6), savepoint("t3-r1-0", 5)}, // the stop failed, and the job went on
		{savepoint("t3-r1-10", 0), savepoint("t3-r1-9", 0)},
	} {
		c.want.At, c.other.At = now, now.Add(time.Hour)
		for _, f := range []move.Facts{finds("1", c.want, c.other), finds("1", c.other, c.want)} {
			if got, _ := move.Next(lost(c.other.Path), f); got.Phase != move.Starting || got.Snapshot != c.want.Path {
				t.Errorf("%s from %s, want %s", got.Phase, got.Snapshot, c.want.Path)
			}
		}
	}
}
