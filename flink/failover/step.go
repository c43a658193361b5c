package failover

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
)

// SilentJob is what the hub knows of a job whose cluster is silent.
type SilentJob struct {
	flink.Job
	Status  flink.Status  // its last one in the present term
	Away    time.Duration // since the hub last heard of the agent
	Waits   string        // why its failover waits for a person, so far
	Move    Move
	Witness *Witness // nil: none stands by

	Unclear        bool // a person has to settle it after a restore
	ChangesStorage bool // see ChangesStorage
	ManySilent     bool // see TooMany
}

// Move is the part that the silent cluster has in a job's move.
type Move int

// The parts.
const (
	NoMove           Move = iota
	Leaving               // the move waits for that cluster to stop the job
	LeavingCanceled       // the same, and it is about to end
	Arriving              // that cluster was told to start the job
	FailingOver           // a failover waits for its target
	FailoverCanceled      // by a person, during this silence
)

// Witness is a run that stands by for a job.
type Witness struct {
	ByHub     bool // a person's witness ends by itself
	Outdated  bool // the job has moved on, or the witness's own cluster is silent
	ReadsCopy bool
	AfterFail bool // an earlier witness failed since the last heartbeat
	Sign      flink.LifeSign
}

// Action is what the hub does for a job.
type Action int

// The actions.
const (
	Nothing      Action = iota
	Wait                // for a person; without a reason, no longer
	StartWitness        // in a cluster that the hub has yet to choose
	EndWitness
	CancelMove
	TakeOver // by the witness
)

// Step is an action and its reason.
type Step struct {
	Action Action
	Why    string
}

const manySilent = "Many clusters went silent together."

// Next is what is due for a job.
func Next(j SilentJob) Step {
	wanted := j.Spec.Failover.Auto() && j.Move != FailingOver && j.meantToRun()
	if why := j.Witness.needless(wanted); why != "" {
		return Step{EndWitness, why}
	}
	switch limit := j.limit(); {
	case !wanted:
		return Step{Action: Wait}
	case limit != "":
		return j.whenDue(Step{Wait, limit})
	case j.Move == FailoverCanceled:
		return Step{Wait, "Its failover was canceled."}
	case j.Move == Leaving: // it cannot end without that cluster
		return j.whenDue(Step{Action: CancelMove})
	case j.Move == LeavingCanceled:
		return Step{}
	case j.Move == Arriving:
		return j.whenDue(Step{Wait, "The job was moving to that cluster."})
	case j.Witness == nil:
		return Step{Action: StartWitness}
	}
	return j.judgeSign()
}

// ChangesStorage reports whether a job's cluster may have started it with another spec.stateStorage than it last reported.
func ChangesStorage(j flink.Job, st flink.Status, history fallback.History) bool {
	if st.ObservedGeneration >= j.Generation || j.Fallback.IsRefused() {
		return false
	}
	ran, known := history(st.ObservedGeneration)
	return known && ran.StateStorage != j.Spec.StateStorage
}

// WithoutTarget is what is due for a job that needs a witness, if no cluster can take it for a reason.
func WithoutTarget(j SilentJob, why string) Step {
	switch {
	case j.Waits != "": // the first reason stands: free memory changes all the time
		return Step{}
	case j.ManySilent:
		return j.whenDue(Step{Wait, manySilent})
	}
	return j.whenDue(Step{Wait, "No other cluster can take the job: " + why + "."})
}

func (j SilentJob) whenDue(s Step) Step {
	if j.Away < j.Spec.Failover.Silence() {
		return Step{}
	}
	return s
}

// needless says why a witness is to end; empty: it stays, or there is none.
func (w *Witness) needless(wanted bool) string {
	switch {
	case w == nil:
	case w.Outdated:
		return "the job or the witness's cluster has changed"
	case w.ByHub && !wanted:
		return "the job needs no automatic failover"
	case w.ByHub && w.ReadsCopy:
		return "the witness's cluster reads a copy of the state storage"
	}
	return ""
}

// meantToRun reports whether a job would work if its cluster did. One that was stopped there is silent without any loss.
func (j SilentJob) meantToRun() bool {
	st := j.Status
	knowsOrder := st.RecordedRestart >= j.Restart && st.RecordedGeneration >= j.Generation
	stopped := st.State == flink.Finished || st.State == flink.Failed && knowsOrder
	ordered := !j.Deleting && !j.Unclear && j.Spec.State != flink.StateSuspended
	return ordered && !stopped
}

// limit says why the hub must not fail a job over by itself; empty: it may. The spec's own limits were refused when it was applied.
func (j SilentJob) limit() string {
	switch limits := j.Status.Fence.Sentences(); {
	case j.Status.Condition(flink.ConditionHeld).Status == flink.True:
		return "The cluster's owner holds the job."
	case !j.Status.Fence.Known() && !j.Status.Restored.Proven:
		return "The cluster went silent before the job ran there, so it is not known whether it has a fence."
	case len(limits) > 0:
		return limits[0]
	case j.ChangesStorage:
		return "A change of spec.stateStorage was under way, so it is not known where the job writes."
	}
	return ""
}

func (j SilentJob) judgeSign() Step {
	sign := j.Witness.Sign
	now, held := Decide(Case{After: j.Spec.Failover.Silence(), Away: j.Away, Failing: j.Status.State == flink.Failing, Troubled: j.Witness.AfterFail, Sign: sign})
	switch {
	case now && j.ManySilent:
		return Step{Wait, manySilent}
	case now:
		return Step{TakeOver, Words(sign)}
	case sign.Request != "":
		return Step{Wait, held}
	}
	return Step{}
}
