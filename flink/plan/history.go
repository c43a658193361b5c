package plan

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Package history decides from which state a run starts, and with which consent. This file gives it the facts.

// Intents are those that a run is made for. Each is zero again once it is done.
type Intents struct {
	Start, Consent flink.IntentID `json:",omitzero"`
}

func (p *facts) open() history.Open { return history.OpenIn(p.m.History) }

// intentsFor are the intents that a new run of a spec carries out.
func (p *facts) intentsFor(spec flink.Spec) Intents {
	open := p.open()
	if spec.StateChange != open.Consent.Change {
		return Intents{Start: open.Restart.ID}
	}
	return Intents{Start: open.Restart.ID, Consent: open.Consent.ID}
}

// consenting is a spec as the launcher is to know it: it allows a change only while that consent is open.
func (p *facts) consenting(spec flink.Spec) flink.Spec {
	spec.StateChange = p.open().Allowed(spec.StateChange)
	return spec
}

// nextStart says how the next run starts.
func (p *facts) nextStart() history.Start {
	h, v := p.history(), p.wanted()
	ran := h.Head.Generation
	if p.goesOn() {
		ran = v.Generation // a return is no edit, so a stateless job keeps what it has
	} else if c := p.m.Current; c != nil && ran == 0 {
		ran = c.Generation
	}
	return history.NextAfter(h, ran, flink.Order{Generation: v.Generation, Restart: v.Restart, Spec: v.Spec})
}

// onlyStandsBy reports whether the job is not here yet. What comes of that is no part of its history.
func (p *facts) onlyStandsBy() bool {
	return slices.ContainsFunc(p.order.Requests, func(r flink.Request) bool { return r.Verb == flink.StandBy })
}

// followOrder takes the intents of the order into the history.
func (p *ledger) followOrder() {
	c, known := p.m.Current, p.m.History
	if p.onlyStandsBy() {
		known.Intents = nil
	}
	hasState := c != nil && c.Run.Term == p.order.Term || c == nil && p.m.HadSnapshot
	p.m.History = history.OfOrder(known, p.order, hasState, p.now)
	if p.onlyStandsBy() {
		p.m.History.Intents = slices.DeleteFunc(p.m.History.Intents, func(i flink.Intent) bool { return !i.IsConsent() })
	}
	p.followReleasedConsent()
	p.followSpec()
	open := p.open()
	for _, i := range []flink.Intent{open.Restart, open.Arrival, open.Consent} {
		if p.lostItsRecord() {
			p.closeIntent(i, flink.IntentNotKnown)
		} else if i.IsOpen() && history.Find(known, i.ID).ID.IsZero() {
			p.catchUpOn(i)
		}
	}
}

func (p *ledger) followSpec() {
	o := p.order
	p.m.History = history.Follow(p.m.History, history.Edit{
		Generation: o.Generation, Restart: o.Restart, Spec: o.Spec, ReturnsTo: o.ReturnsTo(), At: p.now,
	})
}

// followConsent ends a consent whose run has saved, and gives the order the open one.
func (p *ledger) followConsent() {
	c := p.m.Current
	if c != nil && p.m.Snapshot.Run == c.Run {
		p.closeIntent(history.Find(p.m.History, c.Intents.Consent), flink.IntentDone)
		c.Intents.Consent = flink.IntentID{}
	}
	switch open := p.open().Consent; {
	case open.IsOpen():
		p.order.Spec.StateChange = open.Change
	case p.refused() && p.refusesOnlyConsent():
		p.m.Refused = nil
	case !p.refused() && c != nil && p.order.Spec.RequestsReplay(): // that request is over, so it is no reason for a new run
		c.Spec.StateChange = p.order.Spec.StateChange
	}
}

// refusesOnlyConsent reports whether the order's spec runs, and all that was refused is a replay that the spec no longer asks for.
func (p *facts) refusesOnlyConsent() bool {
	c, last := p.m.Current, history.Last(p.m.History, flink.Intent.IsConsent)
	hasEndedIt := last.Outcome == flink.IntentRefused && !last.ClosedAt.Before(p.m.Refused.At)
	specRuns := live(c) && c.Phase == PhaseProven && !p.differs(c)
	return hasEndedIt && specRuns && c.Spec.StateChange != last.Change
}

func (p *ledger) closeIntent(i flink.Intent, outcome flink.IntentOutcome) {
	p.m.History = history.Close(p.m.History, i, outcome, p.now)
	if !i.IsConsent() {
		p.noteStartsAreOver()
	}
}

// noteStartsAreOver keeps a released agent from carrying out the order's restart, once no intent names a start.
func (p *ledger) noteStartsAreOver() {
	if !p.open().Naming().IsOpen() {
		p.m.StartedFrom = p.order.Restart
	}
}

// noteVerdicts records which version runs and which is refused. A refusal for good ends the consent of its spec.
func (p *ledger) noteVerdicts() {
	if c := p.m.Current; live(c) && c.Phase == PhaseProven {
		p.noteVerdict(c.startedAs(), flink.VersionRan, c.Run)
	}
	if !p.refused() || p.onlyStandsBy() {
		return
	}
	p.noteVerdict(p.asked(), flink.VersionRefused, flink.Run{Term: p.m.Term, Run: p.m.LastRun})
	if open := p.open().Consent; open.Change == p.order.Spec.StateChange && p.retryAt().IsZero() && !p.hasOtherCandidate {
		p.closeIntent(open, flink.IntentRefused)
	}
}

func (p *ledger) noteVerdict(w Wanted, kind flink.VerdictKind, by flink.Run) {
	v := w.verdict()
	v.Kind, v.Term, v.Run = kind, by.Term, by.Run
	p.m.History = history.Judged(p.m.History, v)
}

func (w Wanted) verdict() flink.Verdict {
	return flink.Verdict{Generation: w.Generation, Restart: w.Restart, Tuned: w.Tuned}
}
