package store

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAnEditThatHasTakenOverStaysAfterTheAgentLosesItsRecords(t *testing.T) {
	s := withJob(t, Options{Dir: t.TempDir(), Init: true})
	job, _ := s.View().Job("j1")
	job.Generation, job.Fallback.Running = 2, &flink.Version{Generation: 1}
	fallbackAfterLoss := func(ranLast int32) *flink.Version {
		ran := flink.Status{Term: 1, Run: ranLast, History: &flink.History{Head: flink.Head{Term: 1, Run: ranLast, Generation: ranLast}}}
		reports := []StatusRow{{JobUID: job.UID, Status: ran}, {JobUID: job.UID, Status: flink.Status{Term: 1}}}
		if err := s.PutStatuses(t.Context(), "c1", reports, false); err != nil {
			t.Fatal(err)
		}
		return s.Reported(job, "c1").Fallback.Running
	}
	if fallbackAfterLoss(1) == nil {
		t.Error("the edit has not run, and the version before it is forgotten")
	}
	if v := fallbackAfterLoss(2); v != nil {
		t.Errorf("generation %d would continue on the state of the edit", v.Generation)
	}
}
