package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// lostNamed is how many operators a message names whose state would be lost.
const lostNamed = 3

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

// refuseLostState refuses a program that lacks an operator for state of the job. Flink would refuse it too, with the old run
// stopped by then.
func refuseLostState(p *pass, n *RunRecord) *Plan {
	if n.Graph != nil && p.trial != nil {
		p.trial.Report = n.Graph.Report
	}
	if !n.Graph.Refuses(p.order.Spec) || p.stateToTake() == "" {
		return nil
	}
	p.refuse(nil, "StateLost", "%s", lostText(n))
	p.dropNext()
	return again
}

// lostText says what state the program of a run cannot take, and what to do. Flink gives operators of SQL their uids itself.
func lostText(n *RunRecord) string {
	if n.Spec.SQL != "" {
		lost := slices.Clone(n.Graph.Lost)
		for i := range lost {
			lost[i].UID = ""
		}
		return fmt.Sprintf(queryStateLost, lostWords(lost))
	}
	return fmt.Sprintf(stateLost, lostWords(n.Graph.Lost))
}

// lostWords names operators, with how much state each has.
func lostWords(lost []flink.LostState) string {
	var names []string
	for _, l := range lost[:min(len(lost), lostNamed)] {
		name := l.Name
		switch {
		case l.UID != "" && l.UID != l.Name:
			name = fmt.Sprintf("%s, uid %s", or(l.Name, "an operator"), l.UID)
		case name == "":
			name = "an operator without a name"
		}
		if l.Bytes > 0 {
			name += " (" + flink.SizeText(l.Bytes) + ")"
		}
		names = append(names, name)
	}
	words := strings.Join(names, "; ")
	if more := len(lost) - lostNamed; more > 0 {
		words += fmt.Sprintf(andMore, more)
	}
	return words
}
