package plan

import (
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// Reasons of versions that are refused because of the job's state, before they have written anything.
const (
	stateRefused    = "StateLost"
	inFlightRefused = string(flink.RefusedInFlight)
)

// offer adds to the refusal that was just recorded what spec.stateChange can allow in the spec of a generation.
func (p *ledger) offer(change flink.RefusedChange, generation int32) {
	if change.ID != "" {
		change.Generation, change.SQL = generation, p.order.Spec.SQL != ""
		p.m.Refused.Change, p.m.History = change, history.RefusedFor(p.m.History, p.m.Refused.Ended, change.ID)
	}
}

// explainRefusal adds to the refusal that was just recorded what its version would do with the job's state.
func (p *ledger) explainRefusal(v *flink.StateVerdict) { p.m.Refused.Verdict = v }

// refusedChange is the change that a status offers to allow. One that reports work under way offers none.
func (p *facts) refusedChange(sit Situation, st flink.JobState) flink.RefusedChange {
	waitsForPerson := sit == PreflightRefused || sit == StartImpossible && st == flink.Failed
	if !waitsForPerson || !p.refused() {
		return flink.RefusedChange{}
	}
	change := history.Offered(p.m.History, p.m.Refused.Change, p.m.Refused.Ended)
	if change.ID != "" && p.order.Spec.SQL != "" {
		change.SQL = true // release 6bb4da7f did not record it
	}
	return change
}

// verdict is that of the change that a status offers to allow. Otherwise it is that of the statements that are right only from an
// edit on, unless the order has others.
func (p *facts) verdict(offered flink.RefusedChange) *flink.StateVerdict {
	r := p.m.Replay
	switch {
	case offered.ID != "":
		return p.m.Refused.Verdict
	case r.Status.FromNowOn != "" && r.Program == (flink.Spec{SQL: p.order.Spec.SQL}).ProgramDigest():
		return r.Verdict
	}
	return nil
}

// refuseStartForState ends a run whose start was refused because of the job's state. Another try would be refused too.
func refuseStartForState(p *pass, c *RunRecord) *Plan {
	d, rest := c.Denied, p.look(c).REST
	forState := d != nil && isForState(*d)
	wanted := !p.suspend() && !p.outdated(c)
	if !forState || !wanted || rest.Job != nil || !rest.JobsListed {
		return nil
	}
	reason, why, about, change := stateRefused, d.Cause.Message, explain.OfChange(c.Spec, d.Cause.Message, d.Change), d.Change
	if d.Kind == flink.RefusedInFlight {
		reason, why, about, change = inFlightRefused, explain.RowsInFlight, explain.OfRowsInFlight(savepointNotTaken, ""), inFlightChange(c.WrittenBy, p.consenting(c.Spec))
	}
	if d.Kind == flink.RefusedFormat {
		reason, about = formatRefused, explain.OfOtherFormat(d.Format)
	}
	p.end(c, EndAbandoned, &flink.Cause{Message: why})
	if p.turnToPredecessor(c) {
		return again
	}
	if p.differs(c) { // it was to run in place of a refused version
		p.refuseReturn(c, why, change)
		return p.impossible()
	}
	p.refuse(c, reason, followedBy(about, p.ownStateStays(c)))
	p.offer(change, c.Generation)
	p.explainRefusal(d.Verdict)
	return p.impossible()
}

func (f *RefusedRecord) isForState() bool {
	return f.Reason == stateRefused || f.Reason == inFlightRefused || f.Reason == formatRefused
}

// IsReasonOfState reports whether the reason of a stalled job says that the last version that was tried does not fit its state.
func IsReasonOfState(reason string) bool {
	return reason == cannotReturn || (&RefusedRecord{Reason: reason}).isForState()
}

func isForState(d flink.Refusal) bool {
	return d.Change.ID != "" || d.Kind == flink.RefusedInFlight || d.Kind == flink.RefusedFormat
}

// replacesAllowableChange reports whether a run is in place of a refused version that a person can allow. That way stays open if
// the run cannot take the state either.
func (p *facts) replacesAllowableChange(c *RunRecord) bool {
	return p.refused() && p.differs(c) && p.m.Refused.Change.ID != ""
}

// refuseReturn records that the version of a run cannot take the state that a failed one wrote.
func (p *ledger) refuseReturn(r *RunRecord, why string, change flink.RefusedChange) {
	without := ""
	if change.ID == "" {
		without = returnWithoutState
	}
	e, lost := p.m.Refused.explained(p.order), fmt.Sprintf(returnLosesState, r.Generation)
	if writer := p.m.Snapshot.Run; writer.Term != p.order.Term {
		without = returnToWriter + without
	}
	ways := ownWords(returnWays, without)
	e.Why, e.Detail = strings.TrimSuffix(e.Why, ". "+ways.Why), strings.TrimSuffix(e.Detail, ". "+ways.Detail) // of a return before this one
	e.Remedies, e.Quote.Text = nil, joinWords(e.Quote.Text, "\n", "The state: "+why)
	e.Why, e.Detail = joinWords(or(e.Why, "the last edit has failed"), ". ", lost), clipped(e.Detail, failure.MaxMessage)+". "+lost+": "+why
	e = followedBy(e, ways)
	if s := p.m.Stable; s != nil && !s.Snapshot.IsZero() {
		e = advisingSnapshot(e, s.Snapshot.Path)
	} else {
		e = advising(e, flink.RemedyRestartFromPath)
	}
	generation := r.Generation
	if offered := p.m.Refused.Change; offered.ID == change.ID { // one consent does for both, and the owner has asked for the later one
		change, generation = offered, offered.Generation
	}
	p.refuse(r, cannotReturn, e)
	p.offer(change, generation)
}

// keepPredecessor remembers the version that has the job's state. It is called while the run before r is the current one.
func (p *ledger) keepPredecessor(r *RunRecord) {
	c := p.m.Current
	if c == nil || !c.Good || p.m.Predecessor != nil {
		return
	}
	if isStable := p.m.Stable != nil && !flink.NeedsNewRun(p.m.Stable.Spec, c.Spec); !isStable && flink.NeedsNewRun(c.Spec, r.Spec) {
		p.m.Predecessor = new(c.version())
	}
}

// forgetFailedPredecessor gives up the version that has the job's state once its own run is refused. If the last good version cannot
// take that state either, the two would take turns for ever.
func (p *ledger) forgetFailedPredecessor(r *RunRecord) {
	if v := p.m.Predecessor; v != nil && r == p.m.Current && !flink.NeedsNewRun(v.Spec, r.Spec) {
		p.m.Predecessor = nil
	}
}

// returnsToPredecessor reports whether a run could not take the state of a version that has not settled. That version continues
// all the same: it has not failed.
func (p *facts) returnsToPredecessor(c *RunRecord) bool {
	f := p.m.Refused
	isMisfit := f != nil && f.Run == c.Run && (f.isForState() || f.Misfit)
	return isMisfit && p.canReturnToPredecessor(c)
}

func (p *facts) canReturnToPredecessor(c *RunRecord) bool {
	v := p.m.Predecessor
	if v == nil || history.IsGivenUp(p.m.History, v.verdict()) {
		return false
	}
	return flink.NeedsNewRun(v.Spec, c.Spec) && p.order.Spec.ReturnsWhenFailing()
}

// turnToPredecessor is for a run in place of a refused order that cannot take the job's state. It reports whether the version that
// has written that state is next.
func (p *ledger) turnToPredecessor(c *RunRecord) bool {
	if !p.refused() || !p.differs(c) || !p.canReturnToPredecessor(c) {
		return false
	}
	p.standInFailed(c)
	p.m.Refused.Misfit = true
	return true
}
