package flink_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestTheLaterFlinkWroteAllSnapshotsFromTheUpgradeToItsLastRun(t *testing.T) {
	const savepoints = "file:/state/default/0a1b2c3d-0000-4000-8000-000000000001/savepoints/"
	old := &flink.OldState{Version: "1.20", Path: savepoints + "t1-r2-0/savepoint-7", Later: flink.LaterRun{Version: "2.3", Term: 3, Run: 2}}
	for snapshot, want := range map[string]string{
		savepoints + "t1-r1-0/savepoint-3":  "",
		old.Path:                            "",
		savepoints + "t1-r9-0/savepoint-9":  "2.3",
		savepoints + "t3-r2-0/savepoint-12": "2.3",
		savepoints + "t3-r3-0/savepoint-13": "",
		"file:/elsewhere/savepoint-1":       "",
	} {
		if got := old.LaterFlinkThatWrote(snapshot); got != want {
			t.Errorf("%s is of Flink %q, want %q", snapshot, got, want)
		}
	}
}
