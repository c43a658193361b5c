package jobs_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// stored is what an agent says of its job's state storage, in one part of it.
func stored(name string, inUse bool) flink.Status {
	return flink.Status{State: flink.Running, Inventory: flink.Inventory{
		At: time.Now(), Stored: []flink.Stored{{Name: name, Path: "s3://b/" + name, InUse: inUse}},
	}}
}

func TestASavepointIsAskedForInTheOrderAndIsNoNewGeneration(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	id, err := w.TakeSnapshot(t.Context(), "admin/ann", "default", "clicks", time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	second, err := w.TakeSnapshot(t.Context(), "admin/ann", "default", "clicks", time.Time{})
	if err != nil || second == id {
		t.Errorf("the second has id %s, as the first; %v", second, err)
	}
	if _, o := w.order(t, j.UID); len(o.Requests) != 2 || o.Requests[0].ID != id || o.Requests[0].Verb != flink.TakeSnapshot || o.Generation != 1 || o.Restart != 0 {
		t.Errorf("order %+v", o)
	}
	paused := wanted("clicks")
	paused.Spec.State = flink.StateSuspended
	w.apply(t, paused, jobs.Configured)
	_, err = w.TakeSnapshot(t.Context(), "admin/ann", "default", "clicks", time.Time{})
	if _, ok := errors.AsType[*jobs.Conflict](err); !ok || !strings.Contains(err.Error(), "only a running job") {
		t.Errorf("of a suspended job: %v", err)
	}
}

func TestDeletionsAreCheckedAndGoOnceTheyAreDone(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	remove := func(names ...string) error {
		return w.DeleteSnapshots(t.Context(), "admin/ann", "default", "clicks", names)
	}
	w.report(t, j.UID, stored("t1/r2", true))
	for name, want := range map[string]string{
		"t1/r2": "may still need it", "t1/r1": "is not in the job's state storage", "../../etc": "must be a name", "savepoints/../x": "must be a name",
	} {
		if err := remove(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
	if err := remove(); err == nil {
		t.Error("none was taken")
	}
	w.report(t, j.UID, stored("t1/r2", false))
	if err := remove("t1/r2", "t1/r2"); err != nil {
		t.Fatal(err)
	}
	if _, o := w.order(t, j.UID); len(o.Requests) != 1 || o.Requests[0].Target != "t1/r2" {
		t.Errorf("requests %+v", o.Requests)
	}
	w.report(t, j.UID, stored("savepoints/t1-r3-0", false))
	if err := remove("savepoints/t1-r3-0"); err != nil {
		t.Fatal(err)
	}
	if _, o := w.order(t, j.UID); len(o.Requests) != 1 || o.Requests[0].Target != "savepoints/t1-r3-0" {
		t.Errorf("what is done stays: %+v", o.Requests)
	}
}

func TestASavepointThatIsDeletedIsNotTakenAgain(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	id, err := w.TakeSnapshot(t.Context(), "admin/ann", "default", "clicks", time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	name := "savepoints/t1-r1-asked-" + id
	w.report(t, j.UID, stored(name, false))
	if err := w.DeleteSnapshots(t.Context(), "admin/ann", "default", "clicks", []string{name}); err != nil {
		t.Fatal(err)
	}
	if _, o := w.order(t, j.UID); len(o.Requests) != 1 || o.Requests[0].Verb != flink.DeleteSnapshot {
		t.Errorf("requests %+v", o.Requests)
	}
}

func TestOnlyAChangeThatRestartsTheJobIsCheckedInItsCluster(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	check := func(edit func(*flink.Spec)) (string, error) {
		want := wanted("clicks")
		edit(&want.Spec)
		return w.Check(t.Context(), "admin/ann", want, time.Time{})
	}
	if id, err := check(func(s *flink.Spec) { s.Rollback = flink.RollbackNever }); err != nil || id != "" {
		t.Errorf("a change without a restart: %q, %v", id, err)
	}
	if _, err := check(func(s *flink.Spec) { s.Parallelism = -1 }); err == nil {
		t.Error("a bad spec was taken")
	}
	for _, n := range []int32{4, 8} {
		id, err := check(func(s *flink.Spec) { s.Parallelism = n })
		_, o := w.order(t, j.UID)
		if err != nil || id == "" || len(o.Requests) != 1 || o.Requests[0].ID != id || o.Requests[0].Spec.Parallelism != n || o.Spec.Parallelism != 2 {
			t.Errorf("%q, %v; order %+v", id, err, o)
		}
		w.report(t, j.UID, flink.Status{Check: flink.Check{ID: id, Done: true}})
	}
}

// So a job can be checked before it is stopped elsewhere.
func TestAJobThatWaitsForItsFirstStartIsCheckedByARunThatStandsBy(t *testing.T) {
	w := newWorld(t)
	waits := wanted("clicks")
	waits.Spec.State = flink.StateSuspended
	j := w.apply(t, waits, jobs.Created)
	starts := wanted("clicks")
	starts.Spec.StartFrom.Snapshot = "s3://state/savepoint-1"
	for range 2 { // the later one counts
		id, err := w.Check(t.Context(), "admin/ann", starts, time.Time{})
		_, o := w.order(t, j.UID)
		if err != nil || id == "" || len(o.Requests) != 1 || o.Requests[0].ID != id || o.Requests[0].Verb != flink.StandBy || o.Requests[0].Target != "s3://state/savepoint-1" {
			t.Errorf("%q, %v; order %+v", id, err, o)
		}
	}
	starts.Spec.Parallelism = 8
	if id, err := w.Check(t.Context(), "admin/ann", starts, time.Time{}); err != nil || id != "" {
		t.Errorf("of a spec that the waiting job does not have: %q, %v", id, err)
	}
}

func TestAnAgentThatHasNotReadTheStorageYetSaysNothingNewOfIt(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	w.report(t, j.UID, stored("t1/r1", false))
	w.report(t, j.UID, flink.Status{State: flink.Running, Inventory: flink.Inventory{Trouble: "It is away."}})
	var row store.StatusRow
	if row, _ = w.store.Status(j.UID); len(row.Status.Inventory.Stored) != 1 || row.Status.Inventory.Trouble == "" {
		t.Errorf("inventory %+v", row.Status.Inventory)
	}
}

func TestAPreviewTellsTheLastOutage(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	w.report(t, j.UID, flink.Status{State: flink.Running, Outage: 2140 * time.Millisecond})
	wider := wanted("clicks")
	wider.Spec.Parallelism = 4
	p, err := w.Preview(t.Context(), "admin/ann", wider, nil)
	if err != nil || !strings.Contains(strings.Join(p.Effects, "\n"), "stopped the job for 2.1s") {
		t.Errorf("%q, %v", p.Effects, err)
	}
}
