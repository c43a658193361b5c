package jobs_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// sentTo is the order that a cluster has for a job.
func (w world) sentTo(t *testing.T, cluster, uid string) (o flink.Order) {
	t.Helper()
	row, _ := w.store.Order(cluster, uid)
	if err := json.Unmarshal(row.Body, &o); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestASnapshotStaysWhileAJobInAnotherClusterNeedsIt(t *testing.T) {
	const part = "savepoints/t1-r1-0"
	w := twoClusters(t)
	owner := w.apply(t, wanted("clicks"), jobs.Created)
	w.report(t, owner.UID, stored(part, false))
	path := "s3://b/default/" + owner.UID + "/" + part + "/savepoint-1"
	expect := func(when string, pinned bool) {
		t.Helper()
		if err := w.ReleasePins(t.Context()); err != nil {
			t.Fatal(err)
		}
		if o := w.sentTo(t, "c1", owner.UID); strings.Contains(o.Annotations[flink.PinnedAnnotation], "/"+owner.UID+"/"+part+"/") != pinned || o.Generation != 1 {
			t.Errorf("%s: generation %d, annotations %v", when, o.Generation, o.Annotations)
		}
		err := w.DeleteSnapshots(t.Context(), "admin/ann", "default", "clicks", []string{part})
		if (err != nil) != pinned || pinned && !strings.Contains(err.Error(), "job fork starts from it") {
			t.Errorf("%s: delete: %v", when, err)
		}
	}
	want := withCluster(wanted("fork"), "eu-2")
	want.Spec.StartFrom.Snapshot = path + "/_metadata"
	fork := w.apply(t, want, jobs.Created)
	expect("named by the spec", true)

	say, _ := w.mover(t, fork.UID)
	say("c5", 1, flink.Status{Snapshot: flink.Snapshot{Path: path}})
	want.Spec.StartFrom.Snapshot = ""
	fork = w.apply(t, want, jobs.Configured)
	expect("still its newest state", true)
	say("c5", 1, flink.Status{Snapshot: flink.Snapshot{Path: "s3://b/own"}})
	expect("no longer needed", false)

	fork.RestartFrom = path
	if _, err := w.store.Write(t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error { txn.PutJob(fork); return nil }); err != nil {
		t.Fatal(err)
	}
	if err := w.RestorePins(t.Context()); err != nil {
		t.Fatal(err)
	}
	expect("named at an older hub", true)
}

func TestACheckpointStaysWhileADeletedJobWouldBeUndeletedWithIt(t *testing.T) {
	const part = "t1/r1"
	w := twoClusters(t)
	owner := w.apply(t, wanted("clicks"), jobs.Created)
	w.report(t, owner.UID, stored(part, false))
	want := wanted("fork")
	want.Spec.StartFrom.Snapshot = "s3://b/default/" + owner.UID + "/" + part + "/checkpoints/x/chk-3"
	fork := w.apply(t, want, jobs.Created)
	after := func(change func(*store.Txn)) error {
		t.Helper()
		if _, err := w.store.Write(t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error { change(txn); return nil }); err != nil {
			t.Fatal(err)
		}
		if err := w.ReleasePins(t.Context()); err != nil {
			t.Fatal(err)
		}
		return w.DeleteSnapshots(t.Context(), "admin/ann", "default", "clicks", []string{part})
	}

	err := after(func(txn *store.Txn) {
		txn.DeleteJob(fork.UID)
		txn.PutDeletedJob(store.DeletedJob{UID: fork.UID, Tenant: "default", Name: "fork", Snapshot: want.Spec.StartFrom.Snapshot}, store.Remains{})
	})
	if err == nil || !strings.Contains(err.Error(), "an undelete of job fork starts from it") || w.sentTo(t, "c1", owner.UID).Annotations[flink.PinnedAnnotation] == "" {
		t.Errorf("delete: %v", err)
	}
	if err := after(func(txn *store.Txn) { txn.ForgetDeletedJob(fork.UID) }); err != nil {
		t.Error(err)
	}
}

func TestTheLastSnapshotOfFlink1FollowsTheJob(t *testing.T) {
	const stop = "s3://b/stop"
	earlier := flink.OldState{Version: "1.20", Path: "s3://b/v1.20 state/savepoint-1"}
	for _, how := range []string{"move", "failover", "upgrade by the move", "upgrade that has not run"} {
		t.Run(how, func(t *testing.T) {
			w, job, want := twoClusters(t), wanted("clicks"), earlier.Path
			said := flink.Status{State: flink.Suspended, Run: 2, ObservedGeneration: 1, Snapshot: flink.Snapshot{Path: stop}}
			job.Spec.FlinkVersion, said.Conditions = "2.3", []flink.Condition{earlier.Condition("clicks")}
			if strings.HasPrefix(how, "upgrade") {
				job.Spec.FlinkVersion, said.Conditions, want = "1.20", nil, stop
			}
			j := w.apply(t, job, jobs.Created)
			say, reaches := w.mover(t, j.UID)
			say("c1", 1, said)
			job.Spec.FlinkVersion, job.Spec.AllowMajorUpgrade = "2.3", true
			if how == "upgrade that has not run" {
				w.apply(t, job, jobs.Configured)
			}
			if how != "failover" {
				w.apply(t, withCluster(job, "eu-2"), jobs.Configured)
			} else if _, err := w.Rescue(t.Context(), "admin/ann", "default", "clicks", "eu-2"); err != nil {
				t.Fatal(err)
			}
			m := reaches(move.Preparing).Move
			said.RecordedRestart = m.SourceRestart
			say("c1", 1, said)
			say("c5", m.ArrivalTerm(), flink.Status{
				Check: flink.Check{ID: m.ID, Done: true, Passed: true}, Inventory: flink.Inventory{At: time.Now(), Copied: []string{m.ID}},
			})
			reaches(move.Starting)
			p := plan.Next(w.sentTo(t, "c5", j.UID), flink.Observed{At: time.Now()}, plan.Memory{}, time.Now())
			if old := p.Status.OldState(); old == nil || old.Path != want || old.Version != "1.20" || !strings.Contains(p.Memory.Text(), want) {
				t.Errorf("the target knows %+v, want %s", old, want)
			}
		})
	}
}

func TestAPruneReplacesTheOneBeforeAndOutlivesADryRun(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	for _, keep := range []int32{1, 3, -1} {
		if _, err := w.PruneSnapshots(t.Context(), "admin/ann", "default", "clicks", flink.Prune{Keep: keep}, time.Time{}); (err != nil) != (keep < 0) {
			t.Fatalf("keep %d: %v", keep, err)
		}
	}
	if _, err := w.PruneSnapshots(t.Context(), "admin/ann", "default", "clicks", flink.Prune{DryRun: true}, time.Time{}); err != nil {
		t.Fatal(err)
	}
	if _, o := w.order(t, j.UID); len(o.Requests) != 2 || o.Requests[0].Target != (flink.Prune{Keep: 3}).Target() {
		t.Errorf("requests %+v", o.Requests)
	}
}

func TestAnAdoptedPinEndsOnceNoClusterCanBringItsJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := twoClusters(t)
		owner := w.apply(t, wanted("clicks"), jobs.Created)
		isPinnedAfter := func(change func(*store.Txn)) bool {
			t.Helper()
			_, err := w.store.Write(t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error { change(txn); return nil })
			if err := errors.Join(err, w.RestorePins(t.Context()), w.ReleasePins(t.Context())); err != nil {
				t.Fatal(err)
			}
			j, _ := w.store.View().Job(owner.UID)
			return len(j.Pins) > 0
		}
		confirms := func(isConfirmed bool) func(*store.Txn) {
			return func(txn *store.Txn) {
				c, _ := txn.Cluster("c5")
				c.Recovery.Unconfirmed = !isConfirmed
				txn.PutCluster(c)
			}
		}

		if !isPinnedAfter(func(txn *store.Txn) {
			txn.RecordLoss(recovery.Restored, nil)
			owner.Pins = []store.Pin{{Name: "savepoints/t1-r1-0"}}
			txn.PutJob(owner)
		}) {
			t.Error("it ends while a cluster that joined after the backup can still return")
		}
		time.Sleep(25 * time.Hour)
		if !isPinnedAfter(confirms(false)) {
			t.Error("it ends while a cluster has not confirmed its jobs")
		}
		if isPinnedAfter(confirms(true)) {
			t.Error("it stays after all clusters have confirmed their jobs")
		}
	})
}
