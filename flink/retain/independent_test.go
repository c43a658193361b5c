package retain_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

func whole(s flink.Stored) flink.Stored {
	s.Whole = true
	return s
}

func damaged(s flink.Stored) flink.Stored {
	s.Damage = flink.Damage{File: "f", Kind: flink.DamageMissing, Files: 1}
	return s
}

func independent(hours int) flink.Stored {
	s := savepoint("any", hours)
	s.Name = retain.IndependentName(flink.Run{Term: 1, Run: 2}, s.At)
	return s
}

func TestWhichSnapshotsStayBesideDamagedAndIndependentOnes(t *testing.T) {
	r4, r3, r2, stop := checkpoints("t1/r4", 2), checkpoints("t1/r3", 3), checkpoints("t1/r2", 4), whole(savepoint("t1-r1-0", 5))
	fresh, old := independent(1), whole(independent(25))
	for name, c := range map[string]struct {
		stored  []flink.Stored
		deleted []string
	}{
		"a damaged one takes no place":        {[]flink.Stored{damaged(r4), r3, r2}, []string{r2.Name}},
		"damaged ones do not pile up":         {[]flink.Stored{damaged(r4), damaged(r3), r2}, []string{r3.Name}},
		"an old damaged one goes":             {[]flink.Stored{r4, damaged(r3)}, []string{r3.Name}},
		"the only savepoint stays":            {[]flink.Stored{r4, r3, stop}, []string{r3.Name}},
		"the new one is not proven":           {[]flink.Stored{fresh, r4, old}, nil},
		"the new one is damaged":              {[]flink.Stored{damaged(fresh), r4, old}, nil},
		"the new one is whole":                {[]flink.Stored{whole(fresh), r4, old}, []string{old.Name}},
		"the savepoint of a stop replaces it": {[]flink.Stored{stop, old}, []string{old.Name}},
	} {
		f := facts(flink.Snapshots{Keep: 1, Independent: "24h"}, c.stored...)
		f.Shares = true
		if got := retain.Next(f).Delete; !slices.Equal(got, c.deleted) {
			t.Errorf("%s: deletes %q, want %q", name, got, c.deleted)
		}
	}
}

func TestWhenAnIndependentSnapshotIsDue(t *testing.T) {
	has := func(s flink.Stored) func(*retain.Facts) {
		return func(f *retain.Facts) { f.Stored = []flink.Stored{s} }
	}
	for name, c := range map[string]struct {
		change func(*retain.Facts)
		isDue  bool
	}{
		"it has none":              {func(*retain.Facts) {}, true},
		"a day has passed":         {has(independent(24)), true},
		"it is damaged":            {has(damaged(independent(2))), true},
		"it was damaged at once":   {has(damaged(independent(0))), false},
		"another savepoint serves": {has(savepoint("t1-r4-0", 23)), false},
		"the job is young":         {func(f *retain.Facts) { f.Since = now.Add(-time.Minute) }, false},
		"no file is shared":        {func(f *retain.Facts) { f.Shares = false }, false},
		"a job of an earlier hub":  {func(f *retain.Facts) { f.Order.Annotations = nil }, false},
		"it is turned off":         {func(f *retain.Facts) { f.Order.Spec.Snapshots.Independent = flink.IndependentNever }, false},
		"none could be deleted":    {func(f *retain.Facts) { f.Scattered = true }, false},
	} {
		f := facts(flink.Snapshots{})
		f.Shares, f.Order.Annotations = true, map[string]string{flink.IndependentAnnotation: "24h"}
		c.change(&f)
		if got := retain.Next(f).Take; retain.IsIndependent(got) != c.isDue {
			t.Errorf("%s: takes %q", name, got)
		}
	}
}

func TestAnIndependentSnapshotNeitherCommitsNorDelaysTimedSavepoints(t *testing.T) {
	f := facts(flink.Snapshots{Every: "48h"}, independent(1), savepoint("t1-r1-timed-1", 48))
	if got := retain.Candidates(f.Stored); len(got) > 0 {
		t.Errorf("a failover could take %+v", got)
	}
	if retain.Next(f).Take == "" {
		t.Error("no timed savepoint is due")
	}
}
