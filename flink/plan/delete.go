package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// policy is the order's delete policy, or its default. A batch job has nothing that a savepoint could keep.
func (p *facts) policy() flink.DeletePolicy {
	switch {
	case p.order.Policy != flink.DeleteOrphan && p.ofBatch():
		return flink.DeleteCancel
	case p.order.Policy != "":
		return p.order.Policy
	case p.order.Spec.Stateful():
		return flink.DeleteSavepoint
	}
	return flink.DeleteCancel
}

func leaveRunning(p *pass, _ *RunRecord) *Plan {
	if p.policy() != flink.DeleteOrphan {
		return nil
	}
	return p.gone(deletedOrphan)
}

func forgetUnmade(p *pass, c *RunRecord) *Plan {
	p.dropNext() // nothing comes after it; its processes are a leftover
	if c != nil {
		return nil
	}
	return p.sweep(p.unmadeDeleted())
}

// unmadeDeleted says that a job without a run is deleted.
func (p *facts) unmadeDeleted() string {
	if p.arrived() {
		return deletedOnArrival
	}
	return deletedUnmade
}

func healToSave(p *pass, c *RunRecord) *Plan {
	started := c.End == nil && (c.Phase == PhaseSubmitted || c.Phase == PhaseProven)
	rest := p.look(c).REST
	never := c.Phase == PhaseSubmitted && !c.Seen && rest.JobsListed && rest.Job == nil // its job is not there, and was not before
	if !started || never || p.policy() != flink.DeleteSavepoint {
		return nil
	}
	if pl := heal(p, c); live(c) {
		return pl
	}
	return nil
}

func giveUpUnstarted(p *pass, c *RunRecord) *Plan {
	rest := p.look(c).REST
	if comesUp := c.Phase == PhaseWarming || c.Phase == PhaseChecked || c.Phase == PhaseSubmitted && rest.JobsListed && rest.Job == nil; live(c) && comesUp {
		p.endUnread(c, EndAbandoned, &flink.Cause{Message: deletedBeforeJob})
	}
	return nil
}

// giveUpUnasked has the processes of a run ended without a word to its job: that never ran, or it is to be given up and does
// not answer.
func giveUpUnasked(p *pass, c *RunRecord) *Plan {
	rest := p.look(c).REST
	never := c.Phase == PhaseSubmitted && !p.m.HadSnapshot && (rest.Job == nil || !rest.Job.AllRunning()) && !p.mayRun(c)
	mute := p.policy() == flink.DeleteCancel && (!rest.Reachable || c.HA && rest.Job == nil)
	cause := &flink.Cause{Message: "deleted"}
	switch {
	case !live(c):
	case mute && savesToItsDirectory(c):
		p.end(c, EndCanceled, cause) // see findLastCheckpoint
	case never || mute:
		p.endUnread(c, EndCanceled, cause)
	}
	return nil
}

// mayRun reports whether a job that was handed in may have state by now, since its JobManager has not answered for long. With
// high availability that is on its record.
func (p *facts) mayRun(c *RunRecord) bool {
	return !c.HA && !c.refused() && !p.look(c).REST.JobsListed && p.now.Sub(c.lastLook()) > unwatchedFor
}

// waitForTasksToSave waits for tasks that do not run: no savepoint can be taken before they do.
func waitForTasksToSave(p *pass, c *RunRecord) *Plan {
	j := p.look(c).REST.Job
	if !live(c) || p.policy() != flink.DeleteSavepoint || j == nil || j.AllRunning() {
		return nil
	}
	if _, now := p.lacks(c); now {
		return p.replaceTaskManager(c)
	}
	since := c.NotRunning
	if c.Phase == PhaseSubmitted {
		since = c.PhaseSince // it only comes up
	}
	if !since.IsZero() && p.now.Sub(since) < stuckLimit {
		return p.wait(Deleting, flink.Deleting, time.Second, deletingWaitsForTasks, c.Run)
	}
	return p.say(DeleteBlocked, flink.Deleting, fmt.Sprintf(
		deletingWithoutTasks,
		c.Run, j.State), withoutSavepoint())
}

// withoutSavepoint is what is said of a deletion that waits for a savepoint which cannot be taken.
func withoutSavepoint() said {
	return said{stalled: "NoSavepointPossible", requeue: slow, about: advising(flink.Explanation{}, flink.RemedyDeleteUnsaved)}
}

func stopToDelete(p *pass, c *RunRecord) *Plan {
	if !live(c) {
		return nil
	}
	return p.stop(Deleting, flink.Deleting, toDelete)
}

func endDeleted(p *pass, c *RunRecord) *Plan {
	if c.End.Gone {
		return nil
	}
	return p.endRun(Deleting, flink.Deleting, c.Run, deletingProcesses, c.Run, p.why(c))
}

func findLastSavepoint(p *pass, c *RunRecord) *Plan {
	if p.policy() != flink.DeleteSavepoint || c.StopDir == "" || p.hasLookedAt(c) {
		return nil
	}
	return p.wait(ReadingSnapshots, flink.Deleting, quick, deletingFindsSavepoint, c.Run, p.why(c))
}

// findLastCheckpoint looks once for what a dead run has saved unseen, so that an undelete continues from it. An error does not hold
// the deletion up.
func findLastCheckpoint(p *pass, c *RunRecord) *Plan {
	hasComeBack := p.look(c).Alive() // sweep ends its processes first
	if !savesToItsDirectory(c) || hasComeBack || p.hasLookedAt(c) {
		return nil
	}
	return p.wait(ReadingSnapshots, flink.Deleting, quick, findsNewest, c.Run, p.why(c))
}

// savesToItsDirectory reports whether a run may have state of which only its directory tells.
func savesToItsDirectory(c *RunRecord) bool {
	return c.Phase == PhaseProven && c.Spec.Stateful() && !c.HA
}

// hasLookedAt reports whether the directory of a dead run was read, or could not be.
func (p *facts) hasLookedAt(c *RunRecord) bool {
	n := p.seen.Newest
	return c.End.Listed || n != nil && n.Run == c.Run
}

func refuseWithoutSavepoint(p *pass, c *RunRecord) *Plan {
	if !p.blocked(c) {
		return nil
	}
	return p.say(DeleteBlocked, flink.Deleting, fmt.Sprintf(
		deletingNotSaved,
		c.Run, p.why(c), brief(p.m.Snapshot.Path)), withoutSavepoint())
}

// blocked reports whether the wish for a savepoint stands against the deletion:
// the job had state, it was not stopped with a savepoint, and none can be taken now.
func (p *facts) blocked(c *RunRecord) bool {
	unasked := c.End.Kind == EndFailed || c.End.Kind == EndLost
	return p.policy() == flink.DeleteSavepoint && p.m.HadSnapshot && unasked &&
		!p.suspend() && c.End.Snapshot.Kind != flink.KindSavepoint
}

func reportGone(p *pass, _ *RunRecord) *Plan {
	msg := "Deleted"
	if p.m.Snapshot.Kind == flink.KindSavepoint {
		msg += itsSavepointIs + p.m.Snapshot.Path
	}
	return p.sweep(msg)
}

// sweep ends the processes of every run that is left; then the job is gone.
func (p *pass) sweep(msg string) *Plan {
	for _, s := range p.seen.Runs {
		if s.Alive() {
			return p.endRun(Deleting, flink.Deleting, s.Run, deletingRemains, s.Run)
		}
	}
	return p.gone(msg)
}

func (p *pass) gone(msg string) *Plan {
	if p.seen.Remains != "" {
		remains := bounded(p.seen.Remains)
		return p.say(Deleting, flink.Deleting, fmt.Sprintf(deletingObjects, remains), said{requeue: slow, about: naming(remains)})
	}
	pl := p.say(Gone, flink.Deleting, msg, said{requeue: slow})
	pl.Gone, pl.Status.Gone = true, true
	return pl
}
