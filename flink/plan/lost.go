package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// How many operators a message names whose state would be lost, and how many bytes each may take. The hub cuts longer messages.
const (
	lostNamed      = 3
	lostNamedBytes = 600
)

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
	p.refuse(nil, stateRefused, ofLostState(n))
	if !p.tunes(n) { // else no spec has the change
		p.offer(n.Graph.Change, n.Generation)
		p.explainRefusal(n.Graph.Verdict)
	}
	p.dropNext()
	return again
}

// ofLostState says what state the program of a run cannot take, and what to do. Flink gives operators of SQL their uids itself.
func ofLostState(n *RunRecord) flink.Explanation {
	lost, what, ways := slices.Clone(n.Graph.Lost), stateLost, stateLostWays
	if n.Spec.SQL != "" {
		what, ways = queryStateLost, queryStateLostWays
		for i := range lost {
			lost[i].UID = ""
		}
	}
	if n.Graph.Change.ID == "" { // an older launcher answered
		return followedBy(ledBy(what, naming(lostWords(lost, "; "))), ownWords("%s", ways))
	}
	e := ofChange(n.Spec, withObstacle(lostWords(lost, "; "), n.Graph.Replay), n.Graph.Change)
	if n.Spec.SQL != "" {
		e.Quote.Text = joinWords(lostWords(lost, "\n"), "\n", n.Graph.Replay.Obstacle)
	}
	return e
}

// lostWords names operators, with how much state each has.
func lostWords(lost []flink.LostState, separator string) string {
	var names []string
	for _, l := range lost[:min(len(lost), lostNamed)] {
		name := l.Name
		switch {
		case l.UID != "" && l.UID != l.Name:
			name = fmt.Sprintf("%s, uid %s", or(l.Name, "an operator"), l.UID)
		case name == "":
			name = "an operator without a name"
		}
		name = clipped(name, lostNamedBytes)
		if l.Bytes > 0 {
			name += " (" + flink.SizeText(l.Bytes) + ")"
		}
		names = append(names, name)
	}
	words := strings.Join(names, separator)
	if more := len(lost) - lostNamed; more > 0 {
		words += fmt.Sprintf(andMore, more)
	}
	return words
}
