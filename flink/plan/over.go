package plan

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// tidyUp gives up what waited for the run that is over, and has nothing to do any more.
func tidyUp(p *pass, c *RunRecord) *Plan {
	p.lostProgram(c)
	p.dropPrevious() // it waited for a proof that does not come
	p.healsInstead(c)
	if n := p.m.Next; n != nil && (p.restsSuspended(c) || p.fenced() || p.refused() && !p.goesOn() || p.outdatedNext(n) || p.finished()) {
		p.dropNext()
	}
	return nil
}

func handOverAtOnce(p *pass, c *RunRecord) *Plan {
	if p.m.Next == nil || !p.settled(c) || c.End.Remote { // The run that has read the bucket waits until the failure is counted.
		return nil
	}
	return handOver(p, c)
}

// handOver makes the successor the current run, whose job is handed in as soon as it is warm and checked.
func handOver(p *pass, _ *RunRecord) *Plan {
	if p.m.Next == nil {
		return nil
	}
	path, why, pl := p.startPath()
	if pl != nil {
		return pl
	}
	p.succeed(path, why)
	return again
}

func endRemains(p *pass, c *RunRecord) *Plan {
	if c.End.Gone {
		return nil
	}
	return p.endRun(OldRunNotEnded, p.endState(), c.Run, endsProcesses, c.Run, p.why(c))
}

// findNewest waits for the dead run's newest checkpoint, or says why it cannot be told.
func findNewest(p *pass, c *RunRecord) *Plan {
	if hasRunElsewhere := p.open().Arrival.IsOpen() && p.namesStart(); c.End.Listed || hasRunElsewhere {
		return nil
	}
	n := p.seen.Newest
	switch {
	case n == nil, n.Run != c.Run, c.HA && p.now.Sub(c.End.GoneAt) < readAfter:
		return p.wait(p.lossSituation(c), p.endState(), quick, findsNewest, c.Run, p.why(c))
	case p.namesStart(), p.fresh(): // the job's own state matters only if that start fails
		return nil
	case c.End.Remote:
		return p.sayRemoteUnread(c)
	case c.HAFault != "":
		return p.askPerson(c, Situation(c.HAFault), ownWords(newestUnknown))
	case c.HA && c.End.Kind == EndStopped:
		return p.askPerson(c, SnapshotsUnread, ownWords(savepointUnknown))
	case n.Damaged:
		return p.sayDamaged(c, n)
	case n.Err != "" && p.m.storedAfar(c):
		return p.askPerson(c, SnapshotsUnread, ledBy(snapshotUnknown, naming(bounded(n.Err))))
	case n.Err != "":
		return p.sayUnread(c, n.Err)
	case c.mute():
		return p.askPerson(c, SnapshotsUnread, ownWords(checkpointsElsewhere))
	case c.Checkpoint.IsZero() && c.droppedUnseen():
		return p.askPerson(c, SnapshotMissing, ownWords(checkpointsDropped))
	case c.HA:
		return p.askPerson(c, SnapshotMissing, ownWords("%s", newestTooOld+brief(n.Snapshot.Path)))
	}
	p.dropNext() // it would keep its memory for as long as the job waits
	about := advisingSnapshot(ownWords(newestMissing, brief(c.Checkpoint.Path), kindOfSnapshot(n.Snapshot.Path)), or(n.Snapshot.Path, p.m.Earlier.Path))
	about.Quote.Text = strings.TrimPrefix(p.notNamed(), ". ")
	return p.say(SnapshotMissing, flink.Failed, fmt.Sprintf(hasEnded, c.Run, p.why(c), about.Detail, p.notNamed()),
		said{stalled: "SnapshotMissing", requeue: slow, about: about})
}

// sayUnread tells of an error of the state storage, which the agent goes on reading.
func (p *pass) sayUnread(c *RunRecord, err string) *Plan {
	about := advising(ledBy(storageUnreadWhy, quoting(err, failure.AtRunning)), flink.RemedyRestartFromPath)
	return p.say(SnapshotsUnread, p.endState(), fmt.Sprintf(storageUnread, c.Run, p.why(c), err, p.notNamed()),
		said{stalled: "SnapshotsUnread", requeue: slow, about: about})
}

// restFinished says that the job is done, or that its program failed after it, and what would run it again.
func restFinished(p *pass, c *RunRecord) *Plan {
	switch e := c.End; {
	case !p.finished():
		return nil
	case e.Cause != nil:
		failed := ofCause(*e.Cause, failure.AtRunning, p.order.Spec)
		failed.Detail = p.remedy(*e.Cause)
		about := followedBy(ledBy(programFailedAfter, failed), p.again())
		return p.say(ProgramFailed, flink.Failed, about.Detail, said{stalled: string(ProgramFailed), reason: p.noStateLeft(), requeue: lookAgain, about: about})
	default:
		return p.say(JobFinished, flink.Finished, fmt.Sprintf(finishedAt, when(e.At), p.again().Detail),
			said{settled: true, reason: p.noStateLeft(), requeue: lookAgain, about: p.again()})
	}
}

func restSuspended(p *pass, _ *RunRecord) *Plan {
	if !p.suspend() {
		return nil
	}
	p.staysDown()
	switch {
	case p.namesStart():
		return p.resting(p.ofNamedResume())
	case !p.order.Spec.Stateful():
		return p.resting(ofResume(fromNothingByMode, fromNothingByMode))
	case !p.m.Snapshot.IsZero():
		return p.resting(ofResume("from "+kindOfSnapshot(p.m.Snapshot.Path), "from "+brief(p.m.Snapshot.Path)))
	}
	return p.rest(SuspendedInSync, "Suspended")
}

// ofResume explains where a suspended job continues from, to its owner and in detail.
func ofResume(from, inDetail string) flink.Explanation {
	return flink.Explanation{Why: resumes + from, Detail: "Suspended; " + resumes + inDetail}
}

func (p *facts) ofNamedResume() flink.Explanation {
	from := "without state"
	if p.namedPath() != "" {
		from = "from " + kindOfSnapshot(p.namedPath())
	}
	return ofResume(from+p.askedBy(), p.namedWords()+p.askedBy())
}

// countTheFailure counts an unasked end once, which may show that the order cannot start.
func countTheFailure(p *pass, c *RunRecord) *Plan {
	if !p.refused() || p.goesOn() {
		p.countFailure(c)
	} else if p.returnLacksSnapshot(c) { // no version can start then, so that matters more than the fault of the order
		p.refuseFailedStart(c, ofCause(*c.End.Cause, failure.AtRestore, c.Spec))
	}
	return nil
}

// returnLacksSnapshot reports whether a run in place of a refused order could not read its snapshot, and that is news.
func (p *facts) returnLacksSnapshot(c *RunRecord) bool {
	f, e := p.m.Refused, c.End
	followsRefusedRun := !f.Run.IsZero() && f.Run.Term == c.Run.Term && f.Run.Run < c.Run.Run
	returnFailedAtStart := followsRefusedRun && p.differs(c) && e.Kind == EndFailed && c.Phase != PhaseProven
	return returnFailedAtStart && failure.ClassifyCause(e.Cause, failure.AtRestore).OfSnapshot()
}

// countFailure counts an unasked end once. It reports whether the order cannot start for good.
func (p *ledger) countFailure(c *RunRecord) bool {
	e := c.End
	if e.Counted || e.Kind != EndLost && e.Kind != EndFailed || p.outdated(c) {
		return false
	}
	if e.Counted = true; c.isLostByEviction() {
		return false
	}
	lost := e.Kind == EndLost
	long := provenFor
	if lost {
		long = calmFor
	}
	if c.Phase == PhaseProven && e.At.Sub(c.PhaseSince) > long {
		p.m.Failures = 0
	}
	p.failedStart()
	if lost && p.m.Failures == 1 {
		p.m.RetryAt = time.Time{} // a lost process is not the job's fault: the first time at once
	}
	if c.Phase == PhaseProven {
		return false // once RUNNING: it comes back from its newest checkpoint, with back-off
	}
	v := failure.ClassifyCause(e.Cause, failure.AtRestore)
	refusesState := v.Kind == failure.Permanent && !v.OfSnapshot() && !v.Outside()
	if refusesState && p.turnToPredecessor(c) {
		return true
	}
	if refusesState && p.replacesAllowableChange(c) {
		p.refuseReturn(c, bounded(e.Cause.String()), p.m.Refused.Change)
		return true
	}
	if v.Kind == failure.Permanent && !(c.Good && v.OfStorage()) {
		p.refuseFailedStart(c, ofCause(*e.Cause, failure.AtRestore, p.order.Spec))
		p.m.Refused.Misfit = refusesState && !p.unsettled(c) // as after a rollback, there is no last good version to return to
		if v.Outside() {
			p.retryLater()
		}
		return true
	}
	if e.Kind == EndFailed && p.m.Failures >= maxStarts && !c.Good && !v.Away() && p.m.Tuning.Hopeless == nil {
		p.refuse(c, "StartFailed", followedBy(afterStarts(p.m.Failures, p.ofEnd(c)), p.setBack(c)))
		p.retryLater()
		return true
	}
	return false
}

// wayToState says from which state a job can continue that could not start from its snapshot.
func (p *facts) wayToState(c *RunRecord) flink.Explanation {
	if own := p.ownStateStays(c); own.Why != "" {
		if _, damaged := failure.Damage(c.End.Cause); damaged {
			return followedBy(own, p.otherSnapshot(c))
		}
		return own
	}
	if back := p.setBack(c); back.Why != "" {
		return back
	}
	return p.otherSnapshot(c)
}

func afterStarts(failed int, last flink.Explanation) flink.Explanation {
	return ledBy(fmt.Sprintf(startsFailed, failed), last)
}

// hasWorkedBefore reports whether a run continues a job that has had state. A stateless version begins anew where it arrives.
func (p *facts) hasWorkedBefore(r *RunRecord) bool {
	return p.m.HadSnapshot && (r.Spec.Stateful() || !history.HasOnlyItsArrival(p.history()))
}

func backOff(p *pass, c *RunRecord) *Plan {
	if !p.now.Before(p.m.RetryAt) {
		return nil
	}
	st := flink.Failing
	if !p.hasWorkedBefore(c) && c.Phase != PhaseProven {
		st = flink.Starting
	}
	stalled := ""
	if p.m.Failures >= maxStarts {
		stalled = "StartFailed"
	}
	about := followedBy(p.ofEnd(c), p.setBack(c))
	about.RetryAt = p.m.RetryAt
	msg := joinWords(fmt.Sprintf(nextStartsAt, c.Run, p.why(c), clock(p.m.RetryAt), p.m.Failures+1), ". ", p.setBack(c).Detail)
	return p.say(BackingOff, st, msg, said{stalled: stalled, requeue: p.m.RetryAt.Sub(p.now), about: about})
}

// again says what runs a job again that is done.
func (p *facts) again() flink.Explanation {
	switch {
	case !p.m.Snapshot.IsZero():
		e := ownWords(editDoesNotRun+restartFromStop, brief(p.m.Snapshot.Path))
		e.Why = fmt.Sprintf(editDoesNotRun+restartFromStop, kindOfSnapshot(p.m.Snapshot.Path))
		return advising(e, flink.RemedyRestart)
	case p.leftNothing():
		return advising(ownWords(editDoesNotRun+restartEmptyDoes), flink.RemedyRestartEmpty)
	}
	return advising(ownWords(editDoesNotRun+restartDoes), flink.RemedyRestart)
}

// noStateLeft is the reason of a job that is done and that a plain restart does not run again; empty: one does.
func (p *facts) noStateLeft() string {
	if p.leftNothing() {
		return flink.ReasonNoStateLeft
	}
	return ""
}

// finished reports whether the job is done: nothing but a restart runs it again, and that only if it can start from somewhere.
func (p *facts) finished() bool {
	c := p.m.Current
	return c.End.Kind == EndFinished && (c.Restart == p.order.Restart || p.leftNothing() && !p.namesStart())
}

// leftNothing reports whether the job had state that its next run would need, and none of it is left.
func (p *facts) leftNothing() bool {
	return p.m.HadSnapshot && p.m.Snapshot.IsZero() && p.order.Spec.Stateful()
}

// settled reports whether a run that is over leaves nothing to be read, so that
// its processes may stay until its successor is proven: its job is terminal, and
// its savepoint is on record or its state is not wanted.
func (p *facts) settled(c *RunRecord) bool {
	if c.End.Kind == EndStopped {
		return c.End.Listed
	}
	j := p.look(c).REST.Job
	isTerminal := j != nil && flink.JobTerminal(j.State)
	isLeftBehind := isTerminal && !j.Unread && p.needsNoStateOf(c)
	return isTerminal && c.End.Listed || isLeftBehind
}

// needsNoStateOf reports whether a stateless order leaves the state of a run behind. The job returns to that state if a restart that
// names another one fails.
func (p *facts) needsNoStateOf(c *RunRecord) bool {
	mayReturn := c.Spec.Stateful() && p.namesStart()
	return p.fresh() && !mayReturn
}

// endState is what a person should see between a run's end and what follows.
func (p *facts) endState() flink.JobState {
	c := p.m.Current
	switch {
	case p.order.Deleted:
		return flink.Deleting
	case p.suspend():
		return flink.Suspending
	case p.refused() && !p.goesOn(), p.fenced():
		return flink.Failed
	case c.End.Kind == EndFinished && c.End.Cause != nil:
		return flink.Failed
	case c.End.Kind == EndFinished:
		return flink.Finished
	case c.End.Kind == EndLost || c.End.Kind == EndFailed || p.isHopeless(c):
		return flink.Failing
	case c.End.Kind == EndAbandoned:
		return p.state(c)
	}
	return flink.Upgrading
}

func (p *facts) why(c *RunRecord) string {
	cause, where := c.End.Cause, failure.AtRunning
	if c.Phase != PhaseProven {
		where = failure.AtRestore
	}
	switch {
	case cause == nil:
		return string(c.End.Kind)
	case c.End.Kind == EndFailed:
		return string(c.End.Kind) + ": " + p.sentence(*cause, where)
	}
	return string(c.End.Kind) + ": " + cause.String()
}

func (p *facts) lossSituation(c *RunRecord) Situation {
	switch {
	case c.End.Kind == EndFailed:
		return JobFailed
	case c.End.Kind == EndLost && p.look(c).JobManager.Exists():
		return JobLost
	case c.End.Kind == EndLost:
		return JobManagerLost
	}
	return ReadingSnapshots
}
