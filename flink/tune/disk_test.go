package tune_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAHealedDiskShrinksToWhatTheNextClusterAllows(t *testing.T) {
	for most, want := range map[string]string{"": "40Gi", "50Gi": "40Gi", "15Gi": "15Gi"} {
		j := newJob(t, nil)
		j.Memory.Current, j.Order.Term = nil, 2
		j.Order.Overrides = []flink.Override{{Field: flink.FieldTaskManagerDisk, Value: "40Gi"}}
		j.Seen.Room.Disks = flink.Disks{Kind: flink.DiskOfNode, Max: most}
		if got := j.Order.Spec.Tuned(j.look().Overrides).TaskManager.Disk; got != want {
			t.Errorf("with at most %q it starts with %q, want %s", most, got, want)
		}
	}
}
