package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// A process is stuck if Kubernetes will neither bring it back nor replace it. Only a new run helps a job that needs it. To end the
// old one is safe also if the process lives: no run follows until that one can commit nothing.

// nodeIsClearedWithin is how long Kubernetes gets to delete the pods of a lost node. It never does if much of a small zone is lost.
const nodeIsClearedWithin = 3 * time.Minute

const (
	agentJarLost   = "its pods need a jar of another version of the agent, whose ConfigMap was deleted or replaced"
	nodeNotCleared = "node %s stopped answering, and Kubernetes does not replace its pods"
)

// whyStuck is why one of some processes of a run is stuck; empty: none is. A new run of a job does not replace a shared Flink.
func (p *facts) whyStuck(r *RunRecord, processes ...flink.Process) string {
	if p.look(r).Shared != nil || r.Waiting.IsZero() {
		return ""
	}
	for _, process := range processes {
		lostFor := min(p.now.Sub(process.NodeLostAt), p.now.Sub(r.Waiting)) // the clocks of agent and cluster may differ
		if watch.IsOnUnclearedNode(process) && lostFor >= nodeIsClearedWithin {
			return fmt.Sprintf(nodeNotCleared, process.Node)
		}
		if process.DigestFails && r.Pin.hasFailed(p.now) {
			return digestFails
		}
		if process.WaitingReason == flink.WaitsForLostJar {
			return agentJarLost
		}
	}
	return ""
}

// whyJobManagersAreStuck is why no JobManager of a run will answer again; empty: one may.
func (p *facts) whyJobManagersAreStuck(r *RunRecord) (why string) {
	s := p.look(r)
	holdsLease := s.HA != nil && p.renewed(*s.HA, waitingLong)
	mayStillCommit := s.HA == nil && !s.JobManager.NodeLostAt.IsZero() // it has no lease that could be taken from it
	if s.REST.Reachable || holdsLease || mayStillCommit {
		return ""
	}
	for _, jm := range slices.DeleteFunc(s.JobManagers(), func(jm flink.Process) bool { return jm.Terminating }) {
		if why = p.whyStuck(r, jm); why == "" {
			return ""
		}
	}
	return why
}

// whyTaskManagersAreStuck is why a run will not get the TaskManagers that it lacks; empty: it lacks none, or may get them.
func (p *facts) whyTaskManagersAreStuck(r *RunRecord) string {
	s := p.look(r)
	if !s.REST.JobsListed || s.REST.TaskManagers >= r.Spec.TaskManagers() {
		return ""
	}
	return p.whyStuck(r, s.TaskManagers...)
}

// endStuckRun records the end of a run whose job waits for stuck processes. For JobManagers with high availability, see over.
func endStuckRun(p *pass, c *RunRecord) *Plan {
	if !live(c) || c.leaves() || p.order.Deleted {
		return nil
	}
	wasHandedIn := c.Phase == PhaseSubmitted || c.Phase == PhaseProven
	if why := p.whyJobManagersAreStuck(c); why != "" && wasHandedIn && !c.HA {
		p.end(c, EndLost, &flink.Cause{Message: why})
	}
	j := p.look(c).REST.Job
	tasksWait := j != nil && !j.AllRunning() && !flink.JobTerminal(j.State) && p.now.Sub(c.NotRunning) >= waitingLong
	if why := p.whyTaskManagersAreStuck(c); why != "" && tasksWait {
		p.end(c, EndLost, &flink.Cause{Message: why})
	}
	return nil
}

// whyStaysNarrow is why a job that works with fewer tasks than it wants will not get the others; empty: it may.
func (p *facts) whyStaysNarrow(c *RunRecord) string {
	j := p.look(c).REST.Job
	if j == nil || !j.AllRunning() || j.Parallelism >= j.Wanted {
		return ""
	}
	return p.whyTaskManagersAreStuck(c)
}

func replaceNarrow(p *pass, c *RunRecord) *Plan {
	why := p.whyStaysNarrow(c)
	if why == "" {
		return nil
	}
	return p.replace(c, TaskManagerLost, why)
}

// giveUpStuck gives up a run that would never come up.
func giveUpStuck(p *pass, r *RunRecord) *Plan {
	why := or(p.whyJobManagersAreStuck(r), p.whyTaskManagersAreStuck(r))
	if why == "" || r.Pin.hasFailed(p.now) { // see fallBackToTag
		return nil
	}
	return p.giveUp(r, why)
}
