package preview

import (
	"cmp"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// The names of verdicts. A name never changes.
const (
	Unchanged  = "Unchanged"
	New        = "New"
	KeepsState = "KeepsState"
	LosesState = "LosesState"
	NotKnown   = "NotKnown"
	Refused    = "Refused"
)

// Verdict is what an edit does to a job's state, in one word that a script can read.
type Verdict struct{ Name, Reason string }

// IsSafe reports whether an edit with this verdict needs no person.
func IsSafe(verdict string) bool {
	return verdict == Unchanged || verdict == New || verdict == KeepsState
}

// OfUnchanged is the verdict on a manifest that the hub has already.
func OfUnchanged(j flink.Job) Verdict {
	if j.Fallback.IsRefused() {
		return Verdict{Refused, fmt.Sprintf("The hub has this version as generation %d, and its cluster has refused it", j.Generation)}
	}
	return Verdict{Unchanged, "The hub has this version"}
}

// judge says KeepsState only if no other version reads the state, or a check has proven that it can (L18).
func (e Edit) judge(o Outcome) Verdict {
	j, check := e.Job, o.Check
	answer := check.Result.Explanation()
	switch {
	case o.Forbidden != "":
		return Verdict{Refused, o.Forbidden}
	case check.State == NotPassed && check.Result.NoRoom:
		return Verdict{NotKnown, answer}
	case check.State == NotPassed:
		return Verdict{Refused, answer}
	case j == nil:
		return Verdict{New, "The hub has no such job"}
	case e.staysRefused():
		return Verdict{Refused, fmt.Sprintf("Generation %d has this version, and stays refused", j.Generation)}
	case !j.mayLoseState():
		return Verdict{KeepsState, "The job has no state to lose"}
	case e.givesUpState(o.Action):
		return Verdict{LosesState, "With spec.upgradeMode stateless, the job gives up its state"}
	case e.startsEmptyOnRequest(o.Action):
		return Verdict{LosesState, "An open request has the job start without state"}
	case check.State == NotNeeded:
		return Verdict{KeepsState, "The job's plan stays as it is"}
	case check.State == Off:
		return Verdict{NotKnown, "spec.check is never, so no check may run the program"}
	case !check.Result.Done:
		return Verdict{NotKnown, cmp.Or(check.Unavailable, "No check has compared this version with the job's state")}
	}
	return Verdict{OfPassed(check.Result), answer}
}

// OfPassed names the verdict of a check that has passed. A replay gives state up too: only a person can allow it.
func OfPassed(check flink.Check) string {
	switch outcome := cmp.Or(check.Verdict, new(flink.StateVerdict)).Outcome; {
	case outcome == flink.OutcomeLosesState, outcome == flink.OutcomeReplays:
		return LosesState
	case check.StateProven:
		return KeepsState
	}
	return NotKnown
}

func (j *Job) mayLoseState() bool {
	owner := j.stateOwner()
	hasNoRun := j.hasEnded() || j.Status.State == flink.Suspended
	hasNone := j.Status.State == flink.Finished || owner.IsBatch() || !owner.Stateful() && hasNoRun && j.Status.Snapshot.IsZero()
	return j.MayHaveState && !hasNone
}

// givesUpState counts the edit that makes a job stateless, also if only a later one restarts it.
func (e Edit) givesUpState(action Action) bool {
	return !e.Want.Stateful() && (e.Job.stateOwner().Stateful() || action != Nothing)
}

func (e Edit) startsEmptyOnRequest(action Action) bool {
	return action == Start && flink.IsNothing(history.NextOf(e.Job.edited(e.Want)).From)
}
