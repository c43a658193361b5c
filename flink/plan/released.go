package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// catchUpOn records what has come of an intent that is new to the history: a released agent may have acted on it, or this one
// before it lost its records.
func (p *ledger) catchUpOn(i flink.Intent) {
	c, restart := p.m.Current, i.ID.Restart
	for _, r := range []*RunRecord{c, p.m.Next} {
		if r != nil && i.IsConsent() && r.Spec.StateChange == i.Change {
			r.Intents.Consent = i.ID
		}
	}
	if i.ID.Generation > 0 {
		return
	}
	// The restart count of such a run proves nothing: a restored hub gives out counts again that it has lost.
	runIsOfEarlierTerm := c != nil && c.Run.Term < p.order.Term
	if c == nil || i.IsArrival() {
		if p.m.StartedFrom >= restart && !runIsOfEarlierTerm {
			p.closeIntent(i, flink.IntentDone)
		}
		return
	}
	isAtItsStart := c.Restart == restart && c.InsteadKnown && !c.hasRun()
	if isAtItsStart {
		c.Intents.Start = i.ID
		p.undoReleasedStart(c)
	}
	isDone := p.m.StartedFrom >= restart || c.Restart >= restart && c.hasRun()
	wasRefused := p.m.Refused != nil || history.WasRefused(p.m.Said.Transitions, c.Run.Run, time.Time{})
	if isDone && !isAtItsStart && !runIsOfEarlierTerm {
		p.closeIntent(i, flink.IntentDone)
	} else if wasRefused && p.m.Wanted.Restart == restart {
		p.endRestart(flink.IntentLeftOpen)
	}
}

// replayConsent is how released agents kept a consent to a replay after spec.stateChange was removed.
type replayConsent struct {
	Change              flink.StateChange
	Program             string
	Generation, Restart int32
}

// followReleasedConsent moves that into the history. It also ends such a consent by the restart of a released hub.
func (p *ledger) followReleasedConsent() {
	if held, spec := p.m.Replay.Consent, p.order.Spec; held.Change.ID != "" && held.Program == spec.ProgramDigest() {
		spec.StateChange, spec.State = held.Change, flink.StateRunning
		p.m.History = history.Follow(p.m.History, history.Edit{Generation: held.Generation, Spec: spec})
	}
	p.m.Replay.Consent = replayConsent{}
	isRestarted := p.order.History == nil && p.m.Wanted.Restart != p.order.Restart
	if open := p.open().Consent; isRestarted && open.Change != p.order.Spec.StateChange {
		p.closeIntent(open, flink.IntentOvertaken)
	}
}
