package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// explained is the explanation of a refusal, also of one that a released agent recorded.
func (f *RefusedRecord) explained(o flink.Order) flink.Explanation {
	if f.Explanation != nil {
		e := *f.Explanation
		e.Detail = f.Message
		return e
	}
	return flink.Status{
		State: flink.Failed, Message: f.Message,
		Conditions: []flink.Condition{explain.Condition(flink.ConditionStalled, true, f.Reason, "")},
		Links:      flink.Links{SavepointsDir: config.DirsOf(o.Spec, o.Tenant, flink.Run{UID: o.UID}, "").Savepoints},
	}.Explained()
}

// explain completes the explanation of a status by what is true in every situation.
func (p *facts) explain(st flink.JobState, e flink.Explanation) flink.Explanation {
	c := p.m.Current
	isComingUp := st == flink.Failing || st == flink.Starting || st == flink.Upgrading
	recovers := c != nil && isComingUp
	switch {
	case recovers && p.leavesFailedEdit(c, st):
		refusal := p.m.Refused.explained(p.order)
		e.AfterEdit, e.FailingSince, e.Why, e.Quote = true, p.m.Refused.At, refusal.Why, refusal.Quote
	case recovers:
		e = p.withFailures(c, e)
	}
	if e.Why == "" && e.Quote == (flink.Quote{}) {
		last := p.lastTrouble(recovers || st == flink.Failed)
		e.Why, e.Quote = last.Why, last.Quote
	}
	if situationSaysWhy := st == flink.Failed && e.Why == ""; !situationSaysWhy {
		e.Why = joinWords(e.Why, ". ", p.ofRefusedEdit(st))
	}
	if c != nil && (st == flink.Failing || st == flink.Failed) {
		e = p.withRecord(e)
	}
	if old := p.m.Old; old != nil {
		e.OlderSnapshot, e.OlderFlink = old.Path, old.Version
	}
	return e
}

// ofRefusedEdit says that the version which keeps a job down is not that of its spec, and why the spec does not run. A person
// would look into the spec in vain, or apply it again. It is empty for any other job.
func (p *facts) ofRefusedEdit(st flink.JobState) string {
	c := p.m.Current
	if c == nil || c.End == nil || !p.refused() {
		return ""
	}
	replacesEdit := c.Generation < p.order.Generation && flink.NeedsNewRun(c.Spec, p.order.Spec)
	startsKeepFailing := st == flink.Failing && c.Phase != PhaseProven && p.m.Failures >= maxStarts
	isStoppedToo := st == flink.Failed && p.goesOn()
	if !replacesEdit || !startsKeepFailing && !isStoppedToo {
		return ""
	}
	return joinWords(fmt.Sprintf(earlierVersionFails, c.Generation, p.order.Generation), ": ", p.m.Refused.explained(p.order).Why)
}

// leavesFailedEdit reports whether the job is on its way back from an edit that failed, and the version before has not failed too.
func (p *facts) leavesFailedEdit(c *RunRecord, st flink.JobState) bool {
	switch {
	case !p.refused(), p.goesOverForEviction():
		return false
	case c.Generation < p.order.Generation:
		return st != flink.Failing && !p.m.Instability.lasts()
	}
	isEdit := p.m.Stable == nil || p.m.Stable.Generation < c.Generation
	isCanceledToReturn := c.leaves() && p.unsettled(c)
	return isEdit && (p.returns() || isCanceledToReturn)
}

// withFailures counts how often the job has failed in a row: in Flink, or with its whole run.
func (p *facts) withFailures(c *RunRecord, e flink.Explanation) flink.Explanation {
	if f := p.m.Instability; f.lasts() {
		e.Failures, e.FailingSince = int32(f.Count), f.Since
	}
	works := live(c) && c.Phase == PhaseProven
	if startsFail := !works && !c.Replaced; startsFail && p.m.Failures > int(e.Failures) {
		e.Failures = int32(p.m.Failures)
	}
	e.AfterEdit = e.Failures > 0 && p.isUnsettledEdit(c)
	return e
}

// isUnsettledEdit reports whether a run is of an edit that has not settled. A move counts up the generation too, and is no edit.
func (p *facts) isUnsettledEdit(c *RunRecord) bool {
	stable := p.m.Stable
	if stable == nil {
		return c.Generation > 1 && !p.arrived()
	}
	return stable.Generation < c.Generation && flink.NeedsNewRun(stable.Spec, c.Spec)
}

// lastTrouble is the newest thing that others have said against the job or its next run. down: the job does not work.
func (p *facts) lastTrouble(down bool) flink.Explanation {
	c, f := p.m.Current, p.m.Instability
	run := c
	if p.m.Next != nil {
		run = p.m.Next
	}
	switch {
	case run == nil:
		return flink.Explanation{}
	case down && p.refused() && !p.goesOn() && !live(c):
		return p.m.Refused.explained(p.order)
	case down && f.lasts():
		return ofCause(f.Cause, failure.AtRunning, p.order.Spec)
	case down && c != nil && c.End != nil && c.End.Cause != nil:
		return p.ofEnd(c)
	case live(run) && run.Phase != PhaseProven && run.LastErr != "":
		return quoting(run.LastErr, failure.AtStart)
	case live(run) && p.look(run).TaskManagersAlive() < int(run.Spec.TaskManagers()) && lastEnded(p.look(run)) != "":
		return quoting(aTaskManager+" is missing"+lastEnded(p.look(run)), failure.InLog)
	case !down || p.m.Failures == 0 || live(c) && c.Phase == PhaseProven:
		return flink.Explanation{}
	case p.m.GaveUp != "":
		return quoting(p.m.GaveUp, failure.AtStart)
	}
	return flink.Explanation{Why: p.m.Said.EndWhy, Quote: p.m.Said.EndQuote}
}

// rememberEnd keeps the cause of a run's end while the next run starts, which has no record of it.
func (p *ledger) rememberEnd() {
	switch c := p.m.Current; {
	case live(c) && c.Phase == PhaseProven:
		p.m.Said.EndWhy, p.m.Said.EndQuote = "", flink.Quote{}
	case c != nil && c.End != nil && c.End.Cause != nil:
		e := p.ofEnd(c)
		p.m.Said.EndWhy, p.m.Said.EndQuote = e.Why, e.Quote
	}
}

// ofEnd explains by how a run ended.
func (p *facts) ofEnd(c *RunRecord) flink.Explanation {
	var e flink.Explanation
	switch cause := c.End.Cause; {
	case cause == nil:
	case c.Phase == PhaseProven:
		e = ofCause(*cause, failure.AtRunning, p.order.Spec)
	default:
		e = ofCause(*cause, failure.AtRestore, p.order.Spec)
	}
	e.Detail = p.why(c)
	return e
}
