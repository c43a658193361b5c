package flink

import (
	"fmt"
	"strings"
	"testing"
)

func TestAStandbyCountsInRoomAndQuotaAndNeedsANewRun(t *testing.T) {
	plain := Default(Spec{Parallelism: 3, JobManager: Resources{Memory: "1Gi"}, TaskManager: TaskManager{Resources: Resources{Memory: "2Gi"}, Slots: 1}})
	s := plain
	s.Standby = true
	if s.MemoryBytes() != 10<<30 || s.QuotaMemory(nil) != 10<<30 || s.TaskManagers() != 3 || SameRun(plain, s) {
		t.Errorf("%d bytes, %d of the quota, %d TaskManagers, same run %t", s.MemoryBytes(), s.QuotaMemory(nil), s.TaskManagers(), SameRun(plain, s))
	}
}

func TestASharedFlinkHasNoStandby(t *testing.T) {
	for shareWith, isRefused := range map[string]bool{"": false, "small": true} {
		faults := Validate("default", "clicks", nil, Default(Spec{Standby: true, ShareWith: shareWith}))
		if strings.Contains(fmt.Sprint(faults), "spec.standby") != isRefused {
			t.Errorf("with shareWith %q: %v", shareWith, faults)
		}
	}
}
