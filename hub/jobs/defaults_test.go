package jobs_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
)

// onRocksDB is a manifest with a size of TaskManagers. An earlier hub has saved one without a size as 512Mi.
func onRocksDB(size string) flink.Job {
	j := wanted("clicks")
	j.Spec.FlinkConfiguration = map[string]string{"state.backend.type": "rocksdb"}
	j.Spec.TaskManager.Memory = size
	return j
}

func (w world) applyWithSize(t *testing.T, want flink.Job, result jobs.Result, size string) {
	t.Helper()
	if got := w.apply(t, want, result).Spec.TaskManager.Memory; got != size {
		t.Fatalf("the job has TaskManagers of %s, want %s", got, size)
	}
}

func TestAStoredJobWithRocksDBKeepsItsSize(t *testing.T) {
	w, manifest := newWorld(t), onRocksDB("")
	w.apply(t, onRocksDB("512Mi"), jobs.Created)

	p, err := w.Preview(t.Context(), "admin/test", manifest, nil)
	saysWhatToSet := func(text string) bool { return strings.HasSuffix(text, "Raise spec.taskManager.memory to 1Gi.") }
	if err != nil || p.Result != jobs.Unchanged || !slices.ContainsFunc(p.Outcome.Warnings, saysWhatToSet) {
		t.Errorf("the preview is %+v, %v", p, err)
	}
	if id, err := w.StartCheck(t.Context(), "admin/test", manifest, time.Time{}); id != "" || err != nil {
		t.Errorf("an unchanged manifest gets the check %q, %v", id, err)
	}
	w.applyWithSize(t, manifest, jobs.Unchanged, "512Mi")
	manifest.Spec.Parallelism++
	w.applyWithSize(t, manifest, jobs.Configured, "512Mi")

	w.applyWithSize(t, onRocksDB("2Gi"), jobs.Configured, "2Gi")
	w.applyWithSize(t, manifest, jobs.Configured, "1Gi")
	w.applyWithSize(t, onRocksDB("512Mi"), jobs.Configured, "512Mi") // a rollback
	w.applyWithSize(t, manifest, jobs.Configured, "512Mi")
}

func TestAJobThatNewlyNamesRocksDBGetsTheLargerDefault(t *testing.T) {
	w, onHeap := newWorld(t), wanted("clicks")
	onHeap.Spec.TaskManager.Memory = ""
	w.applyWithSize(t, onHeap, jobs.Created, "512Mi")
	w.applyWithSize(t, onRocksDB(""), jobs.Configured, "1Gi")
	w.applyWithSize(t, onRocksDB(""), jobs.Unchanged, "1Gi")
}

func TestTheManifestOfTheRunningVersionHasItsSizeAfterARefusedEdit(t *testing.T) {
	w := newWorld(t)
	uid := w.apply(t, onRocksDB("512Mi"), jobs.Created).UID
	w.report(t, uid, runsGeneration(1, 1))
	w.apply(t, onRocksDB("2Gi"), jobs.Configured)
	w.report(t, uid, refusesGeneration(2))
	w.applyWithSize(t, onRocksDB(""), jobs.Configured, "512Mi")
}
