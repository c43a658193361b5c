package plan

import (
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// Trial is the spec that somebody had tried last beside the run that works, and what came of it.
type Trial struct{ flink.Check }

// tryOut brings up a run of a spec that somebody wants tried, as an edit would, up to where the old run would be stopped.
// Nothing that is wanted changes, and the run that was tried is ended.
func tryOut(p *pass, c *RunRecord) *Plan {
	r := p.toTry()
	if j := p.look(c).REST.Job; r == nil || j == nil || !j.AllRunning() {
		return nil
	}
	t := p.trying(*r)
	pl := again
	for range rereads {
		if pl != again || t.cameTo() {
			break
		}
		pl = t.first(editing, t.m.Current)
	}
	done := t.cameTo()
	p.tried(t)
	if done || pl == nil || pl == again {
		return nil
	}
	return p.say(Trying, flink.Running, fmt.Sprintf(triesSpec, p.worksSince(c), pl.Status.Explained().Detail),
		said{action: pl.Action, ready: true, requeue: pl.RequeueAt.Sub(p.now), about: followedBy(p.ofWorking(c), ownWords(checkedBeside))})
}

// toTry is the request for a trial that is open; nil: there is none.
func (p *facts) toTry() *flink.Request {
	i := slices.IndexFunc(p.order.Requests, func(r flink.Request) bool {
		return r.Verb == flink.TrySpec && r.Spec != nil && p.now.Before(r.NotAfter) && (p.m.Trial == nil || p.m.Trial.ID != r.ID || !p.m.Trial.Done)
	})
	if i < 0 {
		return nil
	}
	return &p.order.Requests[i]
}

// trying is a pass in which the spec of a request is the next that is wanted. What it remembers is its own.
func (p *pass) trying(r flink.Request) *pass {
	t := &pass{ledger: ledger{p.facts}, was: p.was, had: p.had, trial: &flink.Check{ID: r.ID}}
	t.order.Generation++ // as it would have when it is applied
	t.order.Spec = r.Spec.Tuned(p.m.Tuning.Overrides)
	t.order.Annotations = maps.Clone(t.order.Annotations)
	delete(t.order.Annotations, flink.ReturnsToAnnotation)
	t.order.Spec.Switch, t.order.Spec.Base = flink.SwitchWarm, t.baseOfOrder()
	t.beginTrial()
	return t
}

// beginTrial has what is remembered from now on be the trial's own. Nothing is held against its spec.
func (p *ledger) beginTrial() {
	p.m = p.m.clone()
	p.m.Refused, p.m.Starts, p.m.Retried, p.m.Wanted = nil, Starts{}, Wanted{}, p.asked()
	p.followSpec()
}

// cameTo reports whether a trial has an answer, and writes it down.
func (p *pass) cameTo() bool {
	switch t := p.trial; {
	case t.Done:
	case p.refused():
		t.Done, t.Message = true, p.m.Refused.Message
		t.RefusedChange = history.Offered(p.m.History, p.m.Refused.Change, flink.IntentID{})
		t.RefusedChange.Generation = 0 // no generation has its spec
	case p.m.Failures > 0:
		t.Done, t.Message = true, fmt.Sprintf(trialFailed, p.m.GaveUp)
	}
	return p.trial.Done
}

// passes ends a trial where the old run would be stopped.
func (p *pass) passes(n *RunRecord) *Plan {
	check := explain.Passed{Spec: n.Spec, Graph: n.Graph, HasState: p.comparesState(n)}
	p.trial.Done, p.trial.Passed, p.trial.Message = true, true, check.Words(p.order)
	p.trial.StateProven = check.ProvesState()
	if c := p.m.Current; p.needsProof(c) && p.proveStop(c).Way != flink.StopAtCheckpoint {
		p.trial.Message = joinWords(p.trial.Message, ". ", explain.OfNeededSavepoint(p.proveStop(c)).Why)
	}
	return again
}

// untried ends a trial for which there is no room beside the run that works.
func (p *pass) untried(why string) *Plan {
	p.trial.Done, p.trial.NoRoom, p.trial.Message = true, true, fmt.Sprintf(trialWithoutRoom, why)
	return again
}

// tried takes what a trial came to so far: its run and its answer.
func (p *ledger) tried(t *pass) {
	p.m.Trial = &Trial{*t.trial}
	p.m.LastRun, p.m.Place, p.m.Next = t.m.LastRun, t.m.Place, t.m.Next
	if t.trial.Done {
		p.m.Next = nil
	}
}
