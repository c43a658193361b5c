package plan_test

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// searchesStop reports whether a run is over, and it is not known yet whether its stop left a savepoint.
func searchesStop(m plan.Memory) bool {
	c := m.Current
	return c != nil && c.End != nil && !c.End.Listed && c.StopDir != ""
}

// breakAfterSavepoint keeps a job from finishing whose stop has committed its savepoint. The fence ends the job, unless the
// fault names one of these:
//   - "silent": the fence ends it, and does not say where the savepoint is
//   - "archived": the same, and Flink's archive has no cause
//   - "unplaced": the job waits for a TaskManager, so it never comes to the fence
//   - "lost": the JobManager dies, and no other finds room
func (w *world) breakAfterSavepoint(r *run, j *job) {
	switch w.fault.savedUntold {
	case "unplaced":
		j.become(flink.JobRestarting, w.now)
		w.fault.stuck = true
	case "lost":
		w.killJM(r)
		r.kube.jmWait = "Unschedulable: no node has room"
	default:
		w.endSaved(j)
	}
}

// endSaved ends a job as its fence does when Flink would restore it from before the savepoint of its stop.
func (w *world) endSaved(j *job) {
	j.become(flink.JobFailed, w.now)
	j.cause = &flink.Cause{Class: flink.SavedClass, At: w.now}
}
