package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// An explanation is built from parts. Only ownWords and ledBy fill Why, so what they get must not come from a job, from Flink or
// from Kubernetes.

// ownWords explain without quoting anybody.
func ownWords(format string, args ...any) flink.Explanation {
	text := fmt.Sprintf(format, args...)
	return flink.Explanation{Why: text, Detail: text}
}

// quoting explains by a text of others, and by what the table of failures knows of it.
func quoting(text string, where failure.Where) flink.Explanation {
	v := failure.ClassifyCause(&flink.Cause{Message: text}, where)
	return flink.Explanation{Why: v.Sentence, Quote: flink.Quote{ID: v.ID, Text: text}, Detail: text}
}

// naming explains by a text that is no failure, and has names from the job.
func naming(text string) flink.Explanation {
	return flink.Explanation{Quote: flink.Quote{Text: text}, Detail: text}
}

// ofCause explains by a failure.
func ofCause(c flink.Cause, where failure.Where, spec flink.Spec) flink.Explanation {
	e := flink.Explanation{Detail: failure.Context(c) + c.String()}
	if where == failure.AtRestore && failure.ClassifyCause(&c, where).Sentence == "" {
		where = failure.AtRunning // tasks can fail before the agent sees them all run
	}
	e.Quote = failure.QuoteOf(c, where)
	if v := failure.ClassifyCause(&c, where); v.Sentence != "" {
		e.Why = v.For(spec).Sentence
		e.Detail = e.Why + " (" + e.Detail + ")"
	}
	return e
}

// ledBy puts own words before an explanation.
func ledBy(words string, e flink.Explanation) flink.Explanation {
	e.Why, e.Detail = joinWords(words, ": ", e.Why), joinWords(words, ": ", e.Detail)
	return e
}

// followedBy adds to an explanation one that quotes nothing.
func followedBy(e, more flink.Explanation) flink.Explanation {
	e.Why, e.Detail = joinWords(e.Why, ". ", more.Why), joinWords(e.Detail, ". ", more.Detail)
	e.Remedies = slices.Concat(e.Remedies, more.Remedies)
	return e
}

// advising adds remedies to an explanation.
func advising(e flink.Explanation, kinds ...flink.RemedyKind) flink.Explanation {
	for _, r := range flink.Remedies(kinds...) {
		if !slices.Contains(e.Remedies, r) {
			e.Remedies = append(slices.Clip(e.Remedies), r)
		}
	}
	return e
}

// advisingAnySnapshot is for a job whose newest snapshot is of no use, and of which no other is known.
func advisingAnySnapshot(e flink.Explanation) flink.Explanation {
	return advising(e, flink.RemedyRestartFromPath, flink.RemedyRestartEmpty)
}

// advisingSnapshot offers a restart from a snapshot, or from any if its path is not known.
func advisingSnapshot(e flink.Explanation, path string) flink.Explanation {
	if path == "" {
		return advisingAnySnapshot(e)
	}
	e.Remedies = append(slices.Clip(e.Remedies), flink.Remedy{Kind: flink.RemedyRestartFromSnapshot, Target: path})
	return e
}

// withoutEarlierSnapshot is for a job that has found its state after all. That snapshot would repeat output, and may be gone by now.
func withoutEarlierSnapshot(e flink.Explanation) flink.Explanation {
	e.Remedies = slices.DeleteFunc(slices.Clone(e.Remedies), func(r flink.Remedy) bool { return r.Kind == flink.RemedyRestartFromSnapshot })
	return e
}

func joinWords(a, separator, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return strings.TrimSuffix(a, ".") + separator + b
}

// explained is the explanation of a refusal, also of one that a released agent recorded.
func (f *RefusedRecord) explained(o flink.Order) flink.Explanation {
	if f.Explanation != nil {
		e := *f.Explanation
		e.Detail = f.Message
		return e
	}
	return flink.Status{
		State: flink.Failed, Message: f.Message,
		Conditions: []flink.Condition{condition(flink.ConditionStalled, true, f.Reason, "")},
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
	if c != nil && (st == flink.Failing || st == flink.Failed) {
		e = p.withRecord(e)
	}
	if old := p.m.Old; old != nil {
		e.OlderSnapshot, e.OlderFlink = old.Path, old.Version
	}
	return e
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
