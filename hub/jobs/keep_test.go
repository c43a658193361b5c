package jobs_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

func TestOnlyNewJobsKeepFiveSnapshotsByDefault(t *testing.T) {
	w, features := newWorld(t), feed.Fences|feed.Fallbacks
	w.Decode = func(body []byte) (flink.Order, error) {
		var o flink.Order
		err := json.Unmarshal(body, &o)
		return o, err
	}
	w.Features = func(string) (uint64, bool) { return features, true }
	want := wanted("clicks")
	expect := func(result jobs.Result, keep int32) store.Job {
		t.Helper()
		j := w.apply(t, want, result)
		if o := w.sentTo(t, "c1", j.UID); o.Spec.Snapshots.Keep != keep || j.Spec.Snapshots != want.Spec.Snapshots {
			t.Fatalf("the order keeps %d, want %d; the job has %+v", o.Spec.Snapshots.Keep, keep, j.Spec.Snapshots)
		}
		if every := w.sentTo(t, "c1", j.UID).IndependentEvery(); (every == 24*time.Hour) != (keep > 0) {
			t.Fatalf("an order that keeps %d renews its independent snapshot every %s", keep, every)
		}
		return j
	}
	expect(jobs.Created, 5)
	expect(jobs.Unchanged, 5)
	want.Spec.Snapshots.Keep = 9
	expect(jobs.Configured, 9)

	want.Spec.Snapshots.Keep, features = 0, 0 // an agent that refuses the field
	j := expect(jobs.Configured, 0)

	j.DefaultKeep, j.DefaultIndependent, features = 0, "", feed.Fences|feed.Fallbacks // of an earlier hub
	if _, err := w.store.Write(t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error { txn.PutJob(j); return nil }); err != nil {
		t.Fatal(err)
	}
	want.Spec.Parallelism++
	expect(jobs.Configured, 0)
}

func TestStateLeavesTheHeapOnlyThroughASavepoint(t *testing.T) {
	w, want := newWorld(t), wanted("clicks")
	j := w.apply(t, want, jobs.Created)
	said := flink.Status{State: flink.Failing, Run: 1, Snapshot: flink.Snapshot{Path: "s3://b/chk-3", Kind: flink.KindCheckpoint}}
	w.report(t, j.UID, said)
	want.Spec.FlinkConfiguration = map[string]string{"state.backend.type": "rocksdb"}
	w.refuses(t, want, "First get the job running")

	said.State = flink.Running
	w.report(t, j.UID, said)
	want.Spec.UpgradeMode = flink.UpgradeLastState
	w.refuses(t, want, "set spec.upgradeMode to savepoint")
	want.Spec.UpgradeMode = flink.UpgradeSavepoint
	w.apply(t, want, jobs.Configured)
}

func TestOnlyAJobThatIsDownMayTryADamagedSnapshot(t *testing.T) {
	w := newWorld(t)
	j := w.apply(t, wanted("clicks"), jobs.Created)
	old := flink.Stored{Name: "t1/r1", Path: "s3://b/chk-3", Damage: flink.Damage{File: "s3://b/lost", Kind: flink.DamageMissing, Files: 1}}
	said := flink.Status{State: flink.Running, Run: 2, Inventory: flink.Inventory{At: time.Now(), Stored: []flink.Stored{old}}}
	w.report(t, j.UID, said)
	if _, err := w.Restart(t.Context(), "admin/test", j.Tenant, j.Name, old.Path); err == nil || !strings.Contains(err.Error(), old.Damage.File) {
		t.Errorf("a running job: %v", err)
	}
	said.State = flink.Failed
	w.report(t, j.UID, said)
	if _, err := w.Restart(t.Context(), "admin/test", j.Tenant, j.Name, old.Path); err != nil {
		t.Errorf("a job that is down: %v", err)
	}
}
