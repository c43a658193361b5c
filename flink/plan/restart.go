package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// What comes of a restart or an arrival, from the making of its run to that run's first snapshot.

// prepare is called while the run before r is the current one.
func (p *ledger) prepare(r *RunRecord) {
	naming := p.open().Naming()
	r.Intents = p.intentsFor(r.Spec)
	prepared := history.Record(p.stored(), history.Prepared{Term: r.Run.Term, Generation: r.Generation, Before: p.head(), At: p.now})
	if !naming.IsOpen() && p.leavesRunUnread() {
		prepared = history.Record(prepared, history.Lost{})
		if p.m.Stable != nil {
			p.stableLeft(flink.Snapshot{}) // a return would take it for the job's state
		}
	}
	p.store(prepared, r)
	if !naming.IsOpen() {
		return
	}
	p.m.StartedFrom = p.order.Restart
	if naming.IsRestart() && p.m.History.Head.Kind != flink.HeadMayBeOlder {
		p.keepForReleased(r)
	}
}

// leavesRunUnread reports whether a stateless version starts although the newest snapshot of the run before it is not known.
func (p *facts) leavesRunUnread() bool {
	return p.fresh() && diedUnlisted(p.m.Current)
}

func diedUnlisted(r *RunRecord) bool { return r.End != nil && r.End.Gone && !r.End.Listed }

// hasStarted records that the current run has carried out its restart.
func (p *ledger) hasStarted() {
	if c := p.m.Current; c != nil && !c.Intents.Start.IsZero() && !p.seeks(c) {
		p.record(history.Started{By: c.Intents.Start, Term: c.Run.Term, Generation: c.Generation, At: p.now})
		p.noteStartsAreOver()
		c.Intents.Start = flink.IntentID{}
	}
}

// giveUpAttempt has a job continue from its own state, if the run of a restart has failed for good and has saved nothing.
func giveUpAttempt(p *pass, c *RunRecord) *Plan {
	isStopped := p.isHopeless(c) && p.m.Tuning.Hopeless.RetryAt.IsZero()
	isRefused := p.refused() && p.m.Refused.Run == c.Run
	if c.End.Listed && (isStopped || isRefused) && p.stored().CanGiveUp() {
		p.record(history.GivenUp{At: p.now})
		p.noteStartsAreOver()
	}
	return nil
}

// returnFromStateless gives a version that keeps state what the job had before its stateless run.
func returnFromStateless(p *pass, c *RunRecord) *Plan {
	if c.Run.Term == p.order.Term && p.head().Forgone && p.wanted().Spec.Stateful() {
		p.record(history.Returned{})
	}
	return nil
}

// forgetLeftBehind drops what a stateless job had saved before it left, if a move that was called off has brought no state back.
// So it is with a hub or a target of release 1.0, although the job may have run there.
func forgetLeftBehind(p *pass, c *RunRecord) *Plan {
	if isBack := c.Run.Term < p.order.Term; isBack && !c.Spec.Stateful() && !p.open().Arrival.IsOpen() {
		p.record(history.Finished{})
	}
	return nil
}

// hasSaved records that the current run has the job's state: no restart can be taken back, and what the job came with is obsolete.
func (p *ledger) hasSaved() {
	p.noteSavedSeek(p.m.Current)
	p.hasStarted()
	if arrival := p.open().Arrival; arrival.Kind == flink.IntentStateNotKnown && arrival.Term <= p.m.Current.Run.Term {
		p.closeIntent(arrival, flink.IntentOvertaken)
	}
	p.record(history.Settled{})
	p.m.Predecessor = nil
}

// endRestart ends the open restart by a refusal, and returns its id. A snapshot stays named for a job that has no other state, which
// would start empty otherwise.
func (p *ledger) endRestart(outcome flink.IntentOutcome) flink.IntentID {
	open, c := p.open(), p.m.Current
	hasWorked := c != nil && c.Good
	if p.hasOtherCandidate || !hasWorked && history.NamesOnlyState(p.history()) {
		return flink.IntentID{}
	}
	p.closeIntent(open.Restart, outcome)
	return open.Restart.ID
}

// skipEndedRestarts lets a run stand for the restarts that ended without effect, so that nothing is stopped for them later.
func (p *ledger) skipEndedRestarts(c *RunRecord) {
	for !p.refused() && c.Restart < p.order.Restart && history.IsCalledOff(p.m.History, c.Restart+1) {
		c.Restart++
		p.order.Spec.Base = p.baseOfOrder() // only a restart would have taken a new image
	}
}
