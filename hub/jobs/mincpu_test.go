package jobs_test

import (
	"encoding/json"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

func withoutCPU() flink.Job {
	j := wanted("clicks")
	j.Spec.JobManager.CPU = ""
	j.Spec.TaskManager.CPU = ""
	return j
}

func TestANewJobWithoutCPUReservesLessWhileItIsQuiet(t *testing.T) {
	w := newWorld(t)
	w.Decode = func(body []byte) (o flink.Order, err error) {
		err = json.Unmarshal(body, &o)
		return o, err
	}
	w.Features = func(string) (uint64, bool) { return feed.Fences | feed.Fallbacks, true }
	orders := func(manifest flink.Job, result jobs.Result, want int64) flink.Spec {
		t.Helper()
		stored := w.apply(t, manifest, result)
		if o := w.sentTo(t, "c1", stored.UID); flink.MinMilliCPU(o.Annotations) != want || o.Spec.MinCPU != "" {
			t.Fatalf("the order has %v and the spec %q, want %d millicores outside of the spec", o.Annotations, o.Spec.MinCPU, want)
		}
		return stored.Spec
	}
	manifest := withoutCPU()
	asRead := manifest
	asRead.Spec = orders(manifest, jobs.Created, 50)
	orders(manifest, jobs.Unchanged, 50)
	orders(asRead, jobs.Unchanged, 50)

	asRead.Spec.Optimize = flink.OptimizeNever
	orders(asRead, jobs.Configured, 0)
	orders(manifest, jobs.Configured, 50)
	manifest.Spec.TaskManager.CPU = "0.5"
	orders(manifest, jobs.Configured, 0)
}

func TestAJobOfAnEarlierReleaseKeepsItsReservation(t *testing.T) {
	w, stored := newWorld(t), withoutCPU()
	stored.Spec = flink.Default(stored.Spec)
	w.apply(t, stored, jobs.Created)
	if got := w.apply(t, withoutCPU(), jobs.Unchanged).Spec.MinCPU; got != "" {
		t.Errorf("the job has the minCpu %q", got)
	}
}
