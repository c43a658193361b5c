package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// replayConsent is a spec.stateChange with a replay that stays with its version, also if the owner removes the field. It is held
// until the version has a snapshot, since each start from the old state needs it. A restart, a rollback or a refusal ends it, so
// a replay that always fails can be given up.
type replayConsent struct {
	Change              flink.StateChange
	Program             string // see flink.Spec.ProgramDigest
	Generation, Restart int32  // of the order that had it
}

// next is the consent that is held after a look at an order; zero: none is.
func (held replayConsent) next(o flink.Order, m Memory) replayConsent {
	c, asked := m.Current, o.Spec.StateChange
	if asked != (flink.StateChange{}) && (asked != held.Change || o.Restart != held.Restart) {
		held = consentOf(o)
	}
	if held == (replayConsent{}) || c == nil {
		return replayConsent{}
	}
	isSaved := c.Spec.StateChange.ID == held.Change.ID && m.Snapshot.Run == c.Run
	isRolledBack := o.Generation > held.Generation && o.ReturnsTo() > 0 && o.ReturnsTo() < held.Generation
	isOtherVersion := o.Restart != held.Restart || o.Spec.ProgramDigest() != held.Program
	if isSaved || held.endsByRefusal(o, m) || isRolledBack || isOtherVersion {
		return replayConsent{}
	}
	return held
}

// endsByRefusal reports whether the version with the consent was refused, and the job or its owner has left it since.
func (held replayConsent) endsByRefusal(o flink.Order, m Memory) bool {
	if m.Refused == nil || m.Refused.Generation < held.Generation {
		return false
	}
	c := m.Current
	earlierVersionRuns := live(c) && c.Phase == PhaseProven && c.Spec.StateChange != held.Change
	return earlierVersionRuns || o.Generation > m.Refused.Generation
}

// consentOf is the order's consent to a replay. The owner of a suspended job can still withdraw it.
func consentOf(o flink.Order) replayConsent {
	if o.Spec.StateChange.State != flink.StateReplay || o.Spec.State == flink.StateSuspended {
		return replayConsent{}
	}
	return replayConsent{Change: o.Spec.StateChange, Program: o.Spec.ProgramDigest(), Generation: o.Generation, Restart: o.Restart}
}

// holdReplayConsent gives the order the consent that is held. If a request that only the agent held is refused, nothing is left
// to refuse.
func (p *ledger) holdReplayConsent() {
	before := p.m.Replay.Consent
	p.m.Replay.Consent = before.next(p.order, p.m)
	switch held := p.m.Replay.Consent.Change; {
	case held.ID != "":
		p.order.Spec.StateChange = held
	case before.Change.ID != "" && p.refused() && before.endsByRefusal(p.order, p.m) && !p.differs(p.m.Current):
		p.m.Refused = nil
	}
}

// withObstacle adds to the reasons of a refusal why no replay is offered.
func withObstacle(reasons string, replay flink.ReplayOffer) string {
	return joinWords(reasons, ". ", replay.Obstacle)
}

// fromNowOnWords are sentences to append to the answer of a check of an order; empty: all tables are right.
func fromNowOnWords(g *flink.Graph, o flink.Order) string {
	if g == nil || g.FromNowOn == "" {
		return ""
	}
	words := fmt.Sprintf(trialFromNowOn, g.FromNowOn)
	// A spec has only one stateChange, and a request must not replace the consent that the edit needs.
	if !g.Replay.Offered || g.Replay.Accepted || g.Accepted != "" {
		return withObstacle(words, g.Replay)
	}
	return words + fmt.Sprintf(trialOffersReplay, o.Spec.ReplayRequest(o.UID, o.Generation), o.Name)
}
