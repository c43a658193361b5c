package watch

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// NodeIsNewsFor is for how long the loss of a node explains an outage.
const NodeIsNewsFor = 3 * time.Minute

const (
	nodeStopped      = "node %s stopped answering"
	nodeStoppedSince = "Node %s stopped answering at %s"
	nodeMayRunJob    = ", and the job may still run there. The agent waits until the cluster's owner marks that node out of service"
	nodeHoldsQuota   = ", and its pods hold the room that their replacements need. The cluster's owner can mark that node out of service"
	nodeIsWaitedFor  = ". If Kubernetes has not replaced its pods by %s, the agent starts a new run"
	markOutOfService = ". If that machine is off, run: kubectl taint node %s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
)

// LostNode is a node that does not answer, and has processes of a run.
type LostNode struct {
	Name  string
	Since time.Time
}

// LostNodeOf is the node of a run that was lost last.
func LostNodeOf(s flink.RunObserved) (node LostNode, isLost bool) {
	for _, process := range slices.Concat(s.JobManagers(), s.TaskManagers, s.Stranded) {
		if process.NodeLostAt.After(node.Since) {
			node = LostNode{Name: process.Node, Since: process.NodeLostAt}
		}
	}
	return node, !node.Since.IsZero()
}

// IsNodeLost reports whether a process of a run shows that a node does not answer.
func IsNodeLost(s flink.RunObserved, node string) bool {
	return slices.ContainsFunc(slices.Concat(ProcessesOf(s), s.Stranded), func(process flink.Process) bool {
		return process.Node == node && !process.NodeLostAt.IsZero()
	})
}

// IsNews reports whether the loss is recent enough to explain an outage by itself. The pods of a dead node may be listed for days.
func (n LostNode) IsNews(now time.Time) bool { return now.Sub(n.Since) < NodeIsNewsFor }

// waitingReplacement is a process of a run that waits for room; zero: none does.
func waitingReplacement(s flink.RunObserved) flink.Process {
	for _, process := range slices.Concat(s.JobManagers(), s.TaskManagers) {
		if process.WantsRoom {
			return process
		}
	}
	return flink.Process{}
}

// IsOnUnclearedNode reports whether the node of a process is lost, and Kubernetes has not deleted its pod.
func IsOnUnclearedNode(process flink.Process) bool {
	return process.Exists() && !process.NodeLostAt.IsZero() && !process.Terminating
}

// Words say when the node was lost.
func (n LostNode) Words() string {
	return fmt.Sprintf(nodeStoppedSince, n.Name, explain.Clock(n.Since))
}

// MayRunJob says why the agent waits for a run on the node.
func (n LostNode) MayRunJob() string { return fmt.Sprintf(nodeStopped+nodeMayRunJob, n.Name) }

// NodeStopped explains by the loss of a node.
func NodeStopped(name string) flink.Explanation { return explain.Own(nodeStopped, name) }

// Blame names the node as the reason why a run does not work. advice is to be appended to the message, and says what a person must
// do, if anything. hasHA says that the run has high availability. Kubernetes gets clearedWithin to delete the node's pods.
func (n LostNode) Blame(
	e flink.Explanation, seen flink.RunObserved, hasHA bool, clearedWithin time.Duration, now time.Time,
) (blamed flink.Explanation, advice string, isCause bool) {
	e.Why = fmt.Sprintf(nodeStopped, n.Name)
	hasJobManager := !seen.JobManager.NodeLostAt.IsZero()
	switch replacement := waitingReplacement(seen); {
	case hasJobManager && !hasHA:
		e.Why += nodeMayRunJob
		advice = fmt.Sprintf(markOutOfService, n.Name)
	case replacement.WaitingReason == flink.WaitsForQuota:
		e.Why += nodeHoldsQuota
		e.Quote = flink.Quote{Text: replacement.Waiting}
		advice = fmt.Sprintf(markOutOfService, n.Name)
	case replacement.WantsRoom:
		e.Quote = flink.Quote{Text: replacement.Waiting}
	case seen.Shared == nil && slices.ContainsFunc(ProcessesOf(seen), IsOnUnclearedNode) && n.IsNews(now):
		advice = fmt.Sprintf(nodeIsWaitedFor, explain.Clock(n.Since.Add(clearedWithin)))
	case !hasJobManager && !n.IsNews(now):
		return flink.Explanation{}, "", false
	}
	return e, advice, true
}
