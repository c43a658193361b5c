package timeline

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// noticedWithin is how long Kubernetes may take to notice a lost node. A job with a standby has recovered before that.
const noticedWithin = 2 * time.Minute

func isLostNode(t flink.Transition) bool { return t.Situation == string(plan.NodeLost) }

// isExplainedBy reports whether a step tells of the lost node that caused an episode which is over.
func (e Episode) isExplainedBy(s step) bool {
	hasRecovered := (e.Kind == Failure || e.Kind == Unseen) && e.Outcome == Running
	return hasRecovered && isLostNode(s.Transition) && s.State == flink.Running && s.At.Sub(e.Began) < noticedWithin
}

// ofLostNode is the entry of an episode in which a node was lost. The step has the node's name.
func ofLostNode(e Episode) (entry Entry, isLost bool) {
	const lost = "A node stopped answering."
	if !slices.ContainsFunc(e.Steps, isLostNode) {
		return Entry{}, false
	}
	switch {
	case e.Kind == Failure, e.Kind == Unseen && e.Outcome == Running:
		entry = failureVerdict(e).entry(Failure, e.Began, lost)
	case e.Kind == Repair && e.Outcome == Running:
		entry = verdict{"Running", Warning, "The job kept running."}.entry(Repair, e.Began, lost)
	default:
		return Entry{}, false
	}
	entry.EndedAt = e.Ended
	return entry, true
}
