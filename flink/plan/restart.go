package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// What comes of a restart or an arrival, from the making of its run to that run's first snapshot.

// beginIntents is called while the run before r is the current one. An arrival is done at once. A restart leaves the job's own state
// as it is, until its run is known to have started.
func (p *ledger) beginIntents(r *RunRecord) {
	head, naming := p.head(), p.open().Naming()
	if naming.IsRestart() && history.HasOnlyAChoice(p.history()) { // this restart has overtaken it
		head.Kind = flink.HeadMayBeOlder
	}
	r.Intents, r.Emptied = p.intentsFor(r.Spec), head.Kind == flink.HeadEmptied
	p.m.History.Head = flink.Head{Generation: head.Generation}
	switch c := p.m.Current; {
	case naming.IsArrival():
		p.carriedOut(r, naming, p.namedPath())
	case naming.IsOpen() && head.Kind == flink.HeadMayBeOlder:
		p.m.History.Head, p.m.StartedFrom = head, p.order.Restart
		p.m.Snapshot, p.m.HadSnapshot = flink.Snapshot{}, true
	case naming.IsOpen():
		r.Instead, r.InsteadKnown, r.HadState, p.m.StartedFrom = p.m.Snapshot, true, p.m.HadSnapshot, p.order.Restart
	case c != nil && !c.Unsaved.IsZero() && c.Generation == r.Generation:
		r.Instead, r.Unsaved = c.Instead, c.Unsaved
	}
}

// hasStarted records that the current run has carried out its restart, even one that was withdrawn meanwhile.
func (p *ledger) hasStarted() {
	if c := p.m.Current; c != nil && !c.Intents.Start.IsZero() && !p.seeks(c) {
		p.carriedOut(c, history.Find(p.m.History, c.Intents.Start), c.Intended)
		c.Unsaved, c.Intents.Start = c.Intents.Start, flink.IntentID{}
	}
}

// carriedOut makes what an intent has named the job's state. An empty path is no state.
func (p *ledger) carriedOut(r *RunRecord, i flink.Intent, path string) {
	if p.closeIntent(i, flink.IntentDone); i.From == "" {
		return
	}
	if arrival := p.open().Arrival; arrival.IsOpen() && arrival.Term <= r.Run.Term {
		r.Instead = snapshotAt(p.open().ArrivalPath())
		p.closeIntent(arrival, flink.IntentOvertaken)
	}
	p.m.History.Head, r.Emptied, r.Forgoes = flink.Head{Generation: p.m.History.Head.Generation}, path == "", flink.Snapshot{}
	if p.m.Snapshot, p.m.HadSnapshot = (flink.Snapshot{}), false; !r.Emptied {
		p.startedFrom(path)
	}
}

// takeBackRestart gives a job its own state again, if the run of a restart is given up and has saved nothing.
func takeBackRestart(p *pass, c *RunRecord) *Plan {
	isStopped := p.isHopeless(c) && p.m.Tuning.Hopeless.RetryAt.IsZero()
	isGivenUp := isStopped || p.refused() && p.m.Refused.Run == c.Run
	if canGoBack := c.End.Listed && !c.Unsaved.IsZero() && !c.Instead.IsZero(); canGoBack && isGivenUp {
		p.takenBack(c)
	}
	return nil
}

func (p *ledger) takenBack(c *RunRecord) {
	p.closeIntent(history.Find(p.m.History, c.Unsaved), flink.IntentTakenBack)
	p.m.Snapshot, p.m.HadSnapshot, c.Emptied, c.Unsaved = c.Instead, true, false, flink.IntentID{}
}

// hasSaved records that the current run has the job's state: no restart can be taken back, and what the job came with is obsolete.
func (p *ledger) hasSaved() {
	p.noteSavedSeek(p.m.Current)
	p.hasStarted()
	if arrival := p.open().Arrival; arrival.Kind == flink.IntentStateNotKnown && arrival.Term <= p.m.Current.Run.Term {
		p.closeIntent(arrival, flink.IntentOvertaken)
	}
	p.m.Current.Unsaved, p.m.Current.Forgoes, p.m.Predecessor = flink.IntentID{}, flink.Snapshot{}, nil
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
	}
}
