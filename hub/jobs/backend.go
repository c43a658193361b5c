package jobs

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// needsWorkingJob refuses to take state off the heap while the job can take no savepoint. Its next run would start from a checkpoint,
// which only the heap can read. good is the last version that settled, which may have written that checkpoint.
func needsWorkingJob(wrote, want flink.Spec, good *flink.Version, heard flink.Status) []flink.Fault {
	isDown := slices.Contains([]flink.JobState{flink.Failing, flink.Failed, flink.Suspended}, heard.State)
	if !isDown || heard.Snapshot.Kind != flink.KindCheckpoint {
		return nil // before any SQL is parsed
	}
	wasOnHeap := wrote.StateIsOnHeap() && (good == nil || good.Spec.StateIsOnHeap())
	if leavesHeap := wasOnHeap && want.Stateful() && !want.StateIsOnHeap(); !leavesHeap {
		return nil
	}
	return []flink.Fault{{
		Field: flink.SettingField("state.backend.type"),
		Remedy: "can change only while the job works: another backend cannot read its checkpoint, and needs a savepoint. " +
			"First get the job running, for example with more spec.taskManager.memory",
	}}
}
