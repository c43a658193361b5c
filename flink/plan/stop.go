package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// stop ends the current run's job with a savepoint, or by cancel. If the job works and its state is to be kept, the proof says which.
func (p *pass) stop(sit Situation, st flink.JobState, why string) *Plan {
	c := p.m.Current
	j := p.look(c).REST.Job
	switch {
	case j == nil:
		return p.wait(sit, st, quick, stopWaitsForJobManager, c.Run)
	case p.refuseRowsInFlight(c):
		return again
	case p.seeksPastFailure(c):
		return p.cancel(c, cancelsUnsaved, c.Run, why)
	case p.needsProof(c):
		return p.stopByProof(c, st, why)
	case !p.saves():
		return p.cancel(c, cancels, c.Run, why)
	case !j.AllRunning() && p.waitsForTasks(c):
		return p.wait(NothingToSave, st, time.Second, stopWaitsForTasks, c.Run, why)
	case !j.AllRunning():
		return p.cancel(c, cancelsUnsaved, c.Run, why)
	case !p.order.Deleted && p.namesStart() && p.m.Savepoint.Attempt > 0:
		return p.unsaved(c)
	}
	return p.stopWithSavepoint(c, p.proveWayBack(c), st, why)
}

func (p *pass) stopByProof(c *RunRecord, st flink.JobState, why string) *Plan {
	proof := p.proveStop(c)
	switch {
	case proof.Way == "":
		return p.refuseStop(c, proof)
	case proof.AwaitsFiles():
		return p.verifyNewest(c, st)
	case proof.Way == flink.StopAtCheckpoint:
		p.stopsBy(c, proof)
		return p.cancel(c, cancels, c.Run, why)
	}
	return p.stopWithSavepoint(c, proof, st, why)
}

func (p *pass) stopWithSavepoint(c *RunRecord, proof flink.StopProof, st flink.JobState, why string) *Plan {
	if p.now.Before(p.m.Savepoint.RetryAt) {
		return p.savepointFailed(st)
	}
	p.stopsBy(c, proof)
	p.stopAsked(c)
	return p.act(TakingSavepoint, st, p.stopAction(c), stopsWithSavepoint, c.Run, why)
}

// waitsForTasks reports whether the tasks of a run have stopped so lately that a stop waits for them.
func (p *facts) waitsForTasks(c *RunRecord) bool {
	return !c.NotRunning.IsZero() && p.now.Sub(c.NotRunning) < stuckLimit
}

// stopDir is the directory of a run's next stop alone.
func (p *facts) stopDir(c *RunRecord) string {
	return fmt.Sprintf("%s/t%d-r%d-%d", config.DirsOf(c.Spec, p.order.Tenant, c.Run, c.Entropy).Savepoints, c.Run.Term, c.Run.Run, c.Stops)
}

// saves reports whether stopping the current run keeps its state in a savepoint.
func (p *facts) saves() bool {
	if p.order.Deleted {
		return p.policy() == flink.DeleteSavepoint
	}
	keeps := p.order.Spec.Stateful() && p.order.Spec.UpgradeMode != flink.UpgradeLastState && !p.namesOwn(p.m.Current) && !p.goesUnsaved(p.m.Current)
	return keeps || p.loses(p.m.Current) || p.editNeedsSavepoint(p.m.Current)
}

// namesOwn reports whether a restart names a checkpoint of the run that works: Flink deletes it when the job ends with a
// savepoint, and keeps it when the job is canceled.
func (p *facts) namesOwn(c *RunRecord) bool {
	return p.namesStart() && flink.AddressOf(p.namedPath()).IsCheckpointOf(c.Run)
}

// goesUnsaved reports whether a restart that is still to be done has a run stopped without a savepoint.
func (p *facts) goesUnsaved(c *RunRecord) bool {
	return p.open().Restart.Kind == flink.IntentStartUnsaved && c.Intents.Start != p.open().Restart.ID && !p.order.Deleted
}

// loses reports whether canceling a run's job would delete the checkpoints that the next run is to start from: its program
// can have Flink do so. One that never ran has none.
func (p *facts) loses(c *RunRecord) bool {
	ran := c.hasRun()
	return ran && c.Retention == flink.RetentionDropped && c.Spec.StateStorage.Root != "" && !p.order.Deleted && !p.fresh()
}

// withoutCancel ends a run whose job cannot be canceled without losing its state. With high availability its checkpoints
// outlive its processes. A JobManager without deletes them even when it is told to end: then only a savepoint helps.
func (p *pass) withoutCancel(c *RunRecord) *Plan {
	if !c.HA {
		return p.say(NothingToSave, p.goingOn(), fmt.Sprintf(stopLosesState+stopLosesStateAdvice, "Run "+c.Run.String()),
			said{stalled: "CheckpointsDropped", requeue: slow, about: ownWords(stopLosesState+stopLosesStateAdvice, "it")})
	}
	p.end(c, EndCanceled, &flink.Cause{Message: endedToKeepState})
	return p.act(OldRunNotEnded, p.stopState(), EndRun{Run: c.Run}, endsToKeepState, c.Run)
}

func (p *facts) stopAction(c *RunRecord) Action {
	return StopJob{Run: c.Run, JobID: c.Run.JobID(), TriggerID: c.StopTrigger, Directory: c.StopDir, Native: c.StopProof.Way == flink.StopWithNative}
}

// waitForSavepoint waits for a stop with savepoint that is under way.
func waitForSavepoint(p *pass, c *RunRecord) *Plan {
	if !live(c) || c.StopTrigger == "" || p.order.Deleted && p.policy() != flink.DeleteSavepoint {
		return nil
	}
	s, st := p.look(c), p.stopState()
	if s.REST.TriggerGone && s.REST.Job != nil && !flink.JobTerminal(s.REST.Job.State) {
		return p.act(TakingSavepoint, st, p.stopAction(c), asksStopAgain, c.Run)
	}
	took := p.now.Sub(c.StopSince)
	switch stuck := p.stopStuck(c, s); {
	case stuck && p.order.Deleted:
		return p.say(DeleteBlocked, st, fmt.Sprintf(
			deletingTasksEnded, c.Run),
			withoutSavepoint())
	case stuck:
		return p.cancel(c, cancelsStuck, c.Run)
	case p.goesUnsaved(c) && p.canGoUnsaved(c):
		if p.needsProof(c) && p.proveStop(c).AwaitsFiles() {
			return p.verifyNewest(c, st)
		}
		p.stopsBy(c, flink.StopProof{})
		return p.cancel(c, cancelsSlowSavepoint, c.Run)
	case took > stopLimit:
		about := ownWords(savepointSlowWhy, age(stopLimit))
		if !p.order.Deleted && p.canGoUnsaved(c) {
			about = advising(about, flink.RemedyRestartUnsaved)
		}
		return p.say(TakingSavepoint, st, fmt.Sprintf(stopSlow, c.Run, age(took)), said{stalled: "SavepointSlow", requeue: slow, about: about})
	}
	why := p.whySavepoint(c)
	return p.say(TakingSavepoint, st, joinWords(fmt.Sprintf(stopping, c.Run, age(took)), ": ", why.Detail), said{requeue: quick, about: why})
}

// canGoUnsaved reports whether a restart without a savepoint would cancel a run: no loss of state is known to follow.
func (p *facts) canGoUnsaved(c *RunRecord) bool {
	if !p.needsProof(c) {
		return !p.loses(c) && !p.editNeedsSavepoint(c)
	}
	f := p.factsOfStop(c)
	f.Unsaved = true
	return flink.ProveStop(f).Way == flink.StopAtCheckpoint
}

// stopStuck reports whether a stop with savepoint waits for tasks that are gone:
// Flink 1.20 neither ends it nor restarts them before the checkpoint timeout.
func (p *facts) stopStuck(c *RunRecord, s flink.RunObserved) bool {
	j := s.REST.Job
	return j != nil && !flink.JobTerminal(j.State) && j.TasksRunning == 0 &&
		!c.NotRunning.IsZero() && p.now.Sub(c.NotRunning) >= stuckLimit
}

func (p *facts) stopState() flink.JobState {
	switch {
	case p.order.Deleted:
		return flink.Deleting
	case p.suspend():
		return flink.Suspending
	case p.m.Current != nil && p.isHopeless(p.m.Current):
		return flink.Failing
	}
	return flink.Upgrading
}

// unsaved stops a run without a savepoint: one failed, and a restart names where the next run starts from. If that is a
// checkpoint of this very run, the next one takes its newest: an older one may be gone when the run has ended.
func (p *pass) unsaved(c *RunRecord) *Plan {
	if p.namesOwn(c) {
		p.closeIntent(p.open().Restart, flink.IntentOvertaken)
		return p.cancel(c, cancelsToOwn, c.Run, p.m.Savepoint.LastErr)
	}
	return p.cancel(c, cancelsToNamed, c.Run, p.m.Savepoint.LastErr, p.namedWords())
}

func (p *pass) savepointFailed(st flink.JobState) *Plan {
	sp := p.m.Savepoint
	if st == flink.Upgrading {
		st = p.goingOn()
	}
	msg := fmt.Sprintf(savepointFailedWords, p.m.Current.Run, times(sp.Attempt), sp.LastErr, clock(sp.RetryAt))
	about := ledBy(fmt.Sprintf(savepointFailedWhy, times(sp.Attempt)), quoting(sp.LastErr, failure.AtTrigger))
	switch about.RetryAt = sp.RetryAt; {
	case p.order.Deleted:
		about = advising(about, flink.RemedyDeleteUnsaved)
	case p.ofBatch():
		msg += "; " + p.unsavable().Sentence
	case p.canGoUnsaved(p.m.Current):
		about = advising(about, flink.RemedyRestartUnsaved)
	default:
		about = followedBy(about, ownWords("%s", explain.OfNeededSavepoint(p.m.Current.StopProof).Why))
	}
	return p.say(SavepointFailed, st, msg, said{stalled: "SavepointFailed", requeue: sp.RetryAt.Sub(p.now), about: about})
}

// unsavable is why the last savepoint failed.
func (p *facts) unsavable() failure.Verdict {
	return failure.ClassifyCause(&flink.Cause{Message: p.m.Savepoint.LastErr}, failure.AtTrigger)
}

// ofBatch reports whether Flink refused a savepoint since the job is a batch job.
func (p *facts) ofBatch() bool { return p.unsavable().ID == "batch-job" }

// cancel cancels the current run's job; what it retained is read afterwards.
func (p *pass) cancel(c *RunRecord, format string, args ...any) *Plan {
	if p.loses(c) {
		return p.withoutCancel(c)
	}
	p.cancelAsked(c)
	return p.act(Canceling, p.stopState(), CancelJob{Run: c.Run, JobID: c.Run.JobID()}, format, args...)
}

func waitForCancel(p *pass, c *RunRecord) *Plan {
	if !live(c) || c.CancelSince.IsZero() {
		return nil
	}
	took := p.now.Sub(c.CancelSince)
	if took > cancelLimit {
		p.end(c, EndCanceled, &flink.Cause{Message: notEndedWithin + age(cancelLimit)})
		return p.act(OldRunNotEnded, p.stopState(), EndRun{Run: c.Run}, endsUncanceled, c.Run, age(cancelLimit))
	}
	if j := p.look(c).REST.Job; j != nil && j.State != flink.JobCancelling && took > time.Second {
		return p.act(Canceling, p.stopState(), CancelJob{Run: c.Run, JobID: c.Run.JobID()}, cancelsAgain, c.Run, j.State)
	}
	return p.wait(Canceling, p.stopState(), quick, canceling, c.Run)
}
