package plan

import "github.com/waterwheel-io/waterwheel/flink/internal/explain"

// stateToTake is the snapshot whose state a successor has to take, as far as that is known before the old run is stopped.
// Empty: none. It is compared also if the user gave up what the program cannot take, to show what that is.
func (p *facts) stateToTake() string {
	switch {
	case p.fresh():
		return ""
	case p.namesStart():
		return p.namedPath()
	}
	return p.m.Snapshot.Path
}

// comparesState reports whether the check of a successor has state to compare its program with.
func (p *facts) comparesState(n *RunRecord) bool {
	return p.stateToTake() != "" || p.unsavedWriter(n) != nil
}

// refuseLostState refuses a program that cannot take the job's state. Its start would be refused too, with the old run stopped
// by then.
func refuseLostState(p *pass, n *RunRecord) *Plan {
	if n.Graph != nil && p.trial != nil {
		p.trial.Report = n.Graph.Report
		if p.comparesState(n) {
			p.trial.Verdict = n.Graph.Verdict
		}
	}
	if !n.Graph.Refuses(p.order.Spec) || !p.comparesState(n) {
		return nil
	}
	p.refuse(nil, stateRefused, explain.OfLostState(n.Spec, n.Graph))
	if !p.tunes(n) { // else no spec has the change
		p.offer(n.Graph.Change, n.Generation)
		p.explainRefusal(n.Graph.Verdict)
	}
	p.dropNext()
	return again
}
