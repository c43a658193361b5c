package plan

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// blameLostNode names the lost node as the reason why the job does not work, and says what a person must do, if anything.
func (p *facts) blameLostNode(sit Situation, msg string, s said) (Situation, string, said) {
	c := p.m.Current
	if !live(c) || !slices.Contains([]Situation{Silent, TasksNotRunning, Recovering, NothingToSave}, sit) {
		return sit, msg, s
	}
	seen := p.look(c)
	node, isLost := watch.LostNodeOf(seen)
	if !isLost {
		return sit, msg, s
	}
	about, advice, isCause := node.Blame(s.about, seen, c.HA, nodeIsClearedWithin, p.now)
	if !isCause {
		return sit, msg, s
	}
	s.about = about
	return NodeLost, node.Words() + ". " + msg + advice, s
}

// tellLostNode says once that a node is lost, if the job had recovered before Kubernetes noticed it.
func tellLostNode(p *pass, c *RunRecord) *Plan {
	node, isLost := watch.LostNodeOf(p.look(c))
	wasTold := slices.ContainsFunc(p.was.Transitions, func(t flink.Transition) bool {
		return t.Situation == string(NodeLost) && p.now.Sub(t.At) < 2*watch.NodeIsNewsFor // the clocks of agent and cluster may differ
	})
	if !isLost || !node.IsNews(p.now) || wasTold {
		return nil
	}
	return p.say(NodeLost, flink.Running, node.Words()+". "+p.worksSince(c),
		said{ready: true, requeue: time.Second, about: watch.NodeStopped(node.Name)})
}

// onNodes adds to the words about a job that works: which node it lost lately, and what its standby is good for now.
func (p *facts) onNodes(c *RunRecord) (words string) {
	s := p.look(c)
	if node, isLost := watch.LostNodeOf(s); isLost && p.recent(node.Since) {
		words = ". " + node.Words()
	}
	if c.Spec.Standby {
		words += ". " + watch.StandbyCover(s, int(c.Spec.TaskManagers()), c.HA)
	}
	return words
}
