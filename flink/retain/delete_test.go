package retain_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

func TestAClusterWithASuccessorDeletesNothing(t *testing.T) {
	for _, successor := range []flink.Stored{savepoint("t2-r1-0", 9), checkpoints("t7/r1", 9)} {
		f := facts(flink.Snapshots{Keep: 1, Every: "1m"}, savepoint("t1-r5-timed-2", 1), savepoint("t1-r5-timed-1", 2), successor)
		f.Order.Requests = []flink.Request{
			request(flink.DeleteSnapshot, "a", successor.Name),
			request(flink.DeleteSnapshot, "b", "savepoints/t1-r5-timed-2"),
			request(flink.DeleteSnapshot, "c", flink.Prune{}.Target()),
		}
		s := retain.Next(f)
		if s.Delete != nil || s.Take != "" || len(s.Results) != 3 || slices.ContainsFunc(s.Results, func(r flink.SnapshotResult) bool { return r.Refused == "" }) {
			t.Errorf("after %s: %+v", successor.Name, s)
		}
	}
}

func TestRetentionSparesOnlyWhatMayBeNeeded(t *testing.T) {
	newest, old := savepoint("t1-r5-timed-9", 0), savepoint("t1-r3-0", 8)
	for name, c := range map[string]struct {
		more   []flink.Stored
		change func(*retain.Facts)
		want   []string
	}{
		"checks left later terms": {more: []flink.Stored{{Name: "t2/r1"}, {Name: "t3/r1", At: now, Bytes: 7}}, want: []string{old.Name}},
		"uploads without a visible file": {
			more: []flink.Stored{{Name: "savepoints/t1-r5-timed-10"}, {Name: "savepoints/t2-r1-0"}, {Name: "savepoints/t1-r2-0"}},
			want: []string{old.Name, "savepoints/t1-r2-0"},
		},
		"cut off": {
			more:   []flink.Stored{savepoint("t1-r5-timed-8", 1), savepoint("t1-r4-0", 2), savepoint("t1-r4-timed-7", 4)},
			change: func(f *retain.Facts) { f.CutOff = now.Add(-3 * time.Hour) },
		},
		"being exported": {change: func(f *retain.Facts) { f.Order.Requests = []flink.Request{request(flink.CopySnapshot, "a", old.Name)} }},
		"entropy":        {change: func(f *retain.Facts) { f.Scattered = true }},
		"the predecessor still writes": {
			more:   []flink.Stored{savepoint("t2-r1-0", 1)},
			change: func(f *retain.Facts) { f.Run.Term = 2 },
			want:   []string{old.Name, newest.Name},
		},
	} {
		f := facts(flink.Snapshots{Keep: 1}, slices.Concat([]flink.Stored{newest}, c.more, []flink.Stored{old})...)
		if c.change != nil {
			c.change(&f)
		}
		if got := retain.Next(f).Delete; !slices.Equal(got, c.want) {
			t.Errorf("%s: deletes %q, want %q", name, got, c.want)
		}
	}
}

func TestASweepHasTheGuardsOfADeletion(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*retain.Facts)
		want   bool
	}{
		"due":                    {func(*retain.Facts) {}, true},
		"a check left a part":    {func(f *retain.Facts) { f.Stored = []flink.Stored{{Name: "t2/r1", Bytes: 7}} }, true},
		"nothing is released":    {func(f *retain.Facts) { f.Released = 0 }, false},
		"just swept":             {func(f *retain.Facts) { f.SweptAt = now.Add(-time.Minute) }, false},
		"no snapshot of its own": {func(f *retain.Facts) { f.Own = false }, false},
		"cut off":                {func(f *retain.Facts) { f.CutOff = now }, false},
		"entropy":                {func(f *retain.Facts) { f.Scattered = true }, false},
		"it has a successor":     {func(f *retain.Facts) { f.Stored = []flink.Stored{checkpoints("t2/r1", 0)} }, false},
	} {
		f := facts(flink.Snapshots{})
		f.Released, f.SweptAt = 1, now.Add(-time.Hour)
		if c.change(&f); retain.Next(f).Sweep != c.want {
			t.Errorf("%s: sweeps is %t", name, !c.want)
		}
	}
}

func TestFilesWithoutACheckpointGoOnlyIfTheirRunIsOver(t *testing.T) {
	f := facts(flink.Snapshots{Keep: 5})
	for _, name := range []string{"t2/r1", "t1/r6", "t1/r5", "t1/r4"} {
		f.Stored = append(f.Stored, flink.Stored{Name: name, Kind: flink.KindCheckpoint, At: now.Add(-9 * time.Hour), Bytes: 1})
	}
	if got := retain.Next(f).Delete; !slices.Equal(got, []string{"t1/r4"}) {
		t.Errorf("deletes %q", got)
	}
}
