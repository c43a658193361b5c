package preview

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/internal/requests"
)

// Job is a job as the hub knows it now.
type Job struct {
	flink.Job

	Status       flink.Status // its cluster's last report
	MayHaveRun   bool         // also if its cluster has not reported yet
	MayHaveState bool
	Ran          *flink.Spec // of a suspended job: the version that has saved its state; nil: not known
	Requests     requests.Facts
	Now          time.Time
}

// Cluster is a cluster as the hub knows it now.
type Cluster struct {
	Name          string
	Absence       Absence
	FlinkVersions []string // none: not known
	MemoryTotal   int64    // 0: no limit is known
	MemoryUsed    int64
	IsHost        bool // false: it runs Kubernetes, or that is not known
}

// Absence is why a cluster cannot act now.
type Absence int

// The absences.
const (
	Present Absence = iota
	NotJoined
	Disconnected
	Removed
)

func (j *Job) isSuspended() bool { return j.Spec.State == flink.StateSuspended }

// hasEnded reports whether nothing of the job runs, although it is not suspended.
func (j *Job) hasEnded() bool {
	return j.Status.State == flink.Failed || j.Status.State == flink.Finished
}

func (j *Job) isFenced() bool { return move.IsFenced(j.Status) }

func (j *Job) isHeld() bool { return j.Status.Condition(flink.ConditionHeld).Status == flink.True }

// stateOwner is the spec of the version that has the job's state.
func (j *Job) stateOwner() flink.Spec {
	if v := j.Fallback.Running; v != nil {
		return v.Spec
	}
	if j.Ran != nil {
		return *j.Ran
	}
	return j.Spec
}

// sameRun reports whether a run of the first spec serves the second. The job may run with other values than those of its spec.
func (j *Job) sameRun(a, b flink.Spec) bool {
	if j.Requests.IsUsedUp(b.StateChange) {
		b.StateChange = flink.StateChange{} // it requests no replay
	}
	return !flink.NeedsNewRun(a.Tuned(j.Status.Overrides), b.Tuned(j.Status.Overrides))
}

// Action is what happens to the job's run.
type Action string

// The actions.
const (
	Nothing  Action = "None"
	Start    Action = "Start"
	Restart  Action = "Restart"
	Stop     Action = "Stop"
	Move     Action = "Move"
	FailOver Action = "FailOver" // by a restart
	Refuse   Action = "Refuse"   // the cluster will start no run of the spec
)

// CheckState is how far a cluster has checked a spec.
type CheckState string

// The states of a check.
const (
	NotNeeded    CheckState = "NotNeeded" // no new version would run
	NotChecked   CheckState = "NotChecked"
	Checking     CheckState = "Checking"
	Passed       CheckState = "Passed"
	PartlyPassed CheckState = "PartlyPassed" // the program starts, and is not proven to take all state
	NotPassed    CheckState = "NotPassed"
	Off          CheckState = "Off" // spec.check is never
)

// Check is what is known of a check of exactly one spec.
type Check struct {
	State       CheckState
	Result      flink.Check // its ID from Checking on, the rest once it is done
	Unavailable string      // why none can begin now; empty: one can
}

// Outcome is what a change would do.
type Outcome struct {
	Action    Action
	Waits     bool   // nothing happens before a cluster, its owner or memory is back
	Forbidden string // by the policy of the cluster's owner; it quotes the spec
	Check     Check
	Verdict   Verdict // of an edit
	Warnings  []string
	Effects   []string
}
