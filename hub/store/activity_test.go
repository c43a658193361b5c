package store

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	features "github.com/waterwheel-io/waterwheel/internal/feed"
)

func TestActivityIsSavedOnlyWhenItChangesAndGoesWithItsJob(t *testing.T) {
	dir := t.TempDir()
	s := withJob(t, Options{Dir: dir, Init: true})
	put := func(r StatusRow) {
		t.Helper()
		if err := s.PutStatuses(t.Context(), "c1", []StatusRow{r}, true); err != nil {
			t.Fatal(err)
		}
	}
	failed := running1("failed")
	failed.Features = features.Failures
	failed.Failures = &flink.FailureLog{Groups: []flink.FailureGroup{{ID: 1, Count: 2, Last: time.Unix(1, 0).UTC(), Stack: "trace"}}}
	put(failed)
	s.stop(t)

	s = start(t, Options{Dir: dir})
	defer s.stop(t)
	put(failed) // as each new stream does
	row, _ := s.Status("j1")
	a, changes, err := s.readActivity("j1")
	if groups := a.Failures.ByCause(); err != nil || len(groups) != 1 || groups[0].Stack != "trace" || groups[0].Count != 2 || changes != 0 {
		t.Errorf("after a restart: %+v, changed %d times, %v", a, changes, err)
	}
	if row.Failures != nil || row.FailuresSince.IsZero() {
		t.Errorf("the status is %+v", row)
	}

	put(running1("of an older agent"))
	if row, _ := s.Status("j1"); !row.FailuresSince.IsZero() {
		t.Error("an agent without the feature counts as one that reports failures")
	}

	s.write(t, func(txn *Txn) { txn.DeleteJob("j1") })
	if left, err := s.backend.read(tableHistory, keyRange{}); err != nil || len(left) > 0 {
		t.Errorf("%d rows are left of a deleted job: %v", len(left), err)
	}
}
