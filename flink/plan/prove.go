package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// refuseSeveralJobs stops a run whose program started more than one job. What its own job completed is kept.
func refuseSeveralJobs(p *pass, c *RunRecord) *Plan {
	rest := p.look(c).REST
	switch {
	case len(rest.OtherJobs) == 0 || c.leaves():
		return nil
	case rest.Job == nil:
		p.refuse(c, "SeveralJobs", ownWords(severalExecutes))
		p.end(c, EndCanceled, &flink.Cause{Message: severalJobsEnd})
		return p.impossible()
	}
	return p.stopRefused(c, "SeveralJobs", ownWords(severalExecutes))
}

// refuseHalfProgram stops a run of whose program with two execute() calls the first has been started.
func refuseHalfProgram(p *pass, c *RunRecord) *Plan {
	if p.look(c).REST.Job == nil || c.Denied == nil || !halfProgram(*c.Denied) || c.leaves() {
		return nil
	}
	return p.stopRefused(c, string(c.Denied.Kind), ofCause(c.Denied.Cause, failure.AtStart, p.order.Spec))
}

// stopRefused stops a run whose program cannot be run, although a job of it is. The job is canceled first: its processes may
// take long to end, and what it completes until then is to be known.
func (p *pass) stopRefused(c *RunRecord, reason string, why flink.Explanation) *Plan {
	if !p.differs(c) { // else that is known of an older spec alone
		p.refuse(c, reason, why)
	}
	if p.loses(c) && !c.HA {
		return p.stop(Canceling, p.stopState(), "since "+why.Detail)
	}
	return p.cancel(c, cancelsRefused, c.Run, why.Detail)
}

// leaves reports whether a run's job was asked to end.
func (c *RunRecord) leaves() bool { return c.StopTrigger != "" || !c.CancelSince.IsZero() }

// halfProgram reports whether a refused hand-in may have started a part of the
// program. Any other refusal counts for nothing once the job is there.
func halfProgram(d flink.Refusal) bool {
	switch failure.ClassifyCause(&d.Cause, failure.AtStart).ID {
	case "many-executes", "needs-result":
		return d.Kind == flink.RefusedProgram
	}
	return false
}

// waitForJob waits for a job that was handed in and is not there yet, and hands it in again when that is harmless.
func waitForJob(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	if s.REST.Job != nil {
		return nil
	}
	wanted := !p.suspend() && !p.outdated(c)
	switch {
	case c.Denied != nil && s.REST.JobsListed && wanted:
		if d := *c.Denied; c.final(&d) {
			p.end(c, EndAbandoned, &d.Cause)
			p.refuse(c, string(d.Kind), ofCause(d.Cause, failure.AtStart, p.order.Spec))
			if failure.ClassifyCause(&d.Cause, failure.AtStart).Outside() {
				p.retryLater()
			}
			return p.impossible()
		}
		return p.notAccepted(c, c.Denied.Cause.String())
	case s.REST.Reachable && !s.REST.JobsListed:
		return p.wait(Starting, p.state(c), quick, "%s", p.unlisted(c))
	case !s.REST.JobsListed:
		return p.wait(Starting, p.state(c), quick, waitsForAnswer, c.Run)
	case c.HA && s.HA != nil && s.HA.Err == "" && s.HA.Graph:
		return p.wait(Starting, p.state(c), quick, waitsForSavedJob, c.Run)
	case !wanted:
		return p.abandon(c, unwantedBeforeJob)
	case p.wordGone(c):
		return p.abandon(c, mayNotStartEmptyJob)
	case c.Attempts > maxAttempts && c.HA && c.LastErr == "":
		// A job that had this id before is taken well too, and not started: nobody saw what it left.
		p.end(c, EndLost, &flink.Cause{Message: jobEndedUnseen})
		return again
	case c.Attempts > maxAttempts:
		return p.notAccepted(c, jobNotAccepted+or(c.LastErr, jobDoesNotAppear))
	case c.Attempts > 0 && p.now.Sub(c.PhaseSince) < time.Duration(c.Attempts)*time.Second:
		return p.wait(Starting, p.state(c), quick, waitsForJob, c.Run)
	}
	return submit(p, c) // the id makes a second time harmless
}

// notAccepted gives up a run whose job did not start, for a cause that can pass. A new version makes room for the one before.
func (p *pass) notAccepted(c *RunRecord, why string) *Plan {
	p.failed(flink.Cause{Message: why})
	if p.m.Failures >= mayFail && !c.Good && p.unsettled(c) && !p.refused() {
		p.refuse(c, rolledBack, afterStarts(p.m.Failures+1, quoting(why, failure.AtStart)))
	}
	return p.giveUp(c, why)
}

// hearProgram asks again for the answer to the hand-in: a second execute() may follow.
func hearProgram(p *pass, c *RunRecord) *Plan {
	if c.AtWork.IsZero() || c.leaves() || p.now.Sub(p.look(c).REST.Job.StartTime) >= afterLimit || p.suspend() || p.outdated(c) {
		return nil
	}
	return submit(p, c)
}

// waitForProof waits for Flink's word on where a job came from whose tasks run.
func waitForProof(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	j := s.REST.Job
	if !j.AllRunning() || p.told(*j, c.RunningAt) || c.Intended == "" && !j.Unread {
		return nil
	}
	return p.say(Starting, p.state(c), fmt.Sprintf(waitsForOrigin, c.Run, p.reason(c), mute(s)),
		said{stalled: p.muteFor(*j, c.RunningAt), requeue: quick})
}

// checkProof stops a run that came back from elsewhere than intended, and asks (L6).
func checkProof(p *pass, c *RunRecord) *Plan {
	j := p.look(c).REST.Job
	if j.Unread || j.Restored == nil && !j.AllRunning() {
		return nil
	}
	if why, ok := fits(c, *j); !ok {
		p.refuse(c, "RestoredWrong", advising(flink.Explanation{
			Why: restoredWrong, Quote: flink.Quote{Text: why}, Detail: fmt.Sprintf(runWasStopped, c.Run, why),
		}, flink.RemedyRestartFromPath))
		p.end(c, EndAbandoned, &flink.Cause{Message: why})
		return p.act(RestoredWrong, flink.Failed, EndRun{Run: c.Run}, stopsSince, c.Run, why)
	}
	p.cameFrom(c, j.Restored)
	return nil
}

// endUnwanted ends a run that is still starting when something else is wanted: what is not running yet cannot be saved, so
// its directory is read afterwards.
func endUnwanted(p *pass, c *RunRecord) *Plan {
	if p.look(c).REST.Job.AllRunning() || !p.suspend() && !p.outdated(c) || p.now.Sub(c.PhaseSince) < stuckLimit {
		return nil
	}
	return p.cancel(c, endsUnwanted, c.Run)
}

// deploy waits while Flink brings up the job's tasks, or has another run try where that is in vain.
func deploy(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	j := s.REST.Job
	if j.AllRunning() {
		return nil
	}
	if missing, _ := p.lacks(c); missing {
		return p.replaceTaskManager(c)
	}
	if p.inVain(c, *j) {
		p.failedStart()
		return p.cancel(c, endsInVain, c.Run, age(p.now.Sub(c.PhaseSince)), bounded(j.Cause.String()))
	}
	if j.State == flink.JobCreated && p.short(c) {
		return p.cancel(c, endsTooSmall, c.Run, shortWords(c))
	}
	msg := fmt.Sprintf(deploying, c.Run, j.State, j.TasksRunning, j.TasksTotal, p.reason(c))
	var about flink.Explanation
	restarts := j.Cause != nil && !ofProcess(*j.Cause)             // each restart passes through CREATED
	waited := min(p.now.Sub(c.PhaseSince), p.now.Sub(j.StartTime)) // without the time of main()
	if j.State == flink.JobCreated && !restarts && s.REST.SlotsFree == 0 && waited > stuckLimit {
		msg = fmt.Sprintf(waitsForSlots, c.Run, age(waited), s.REST.SlotsFree, s.REST.SlotsTotal)
		about.Why = "its tasks wait for slots"
	}
	if j.Cause != nil {
		msg += lastFailure + p.remedy(p.m.Instability.located(*j.Cause)) + lastWords(s, *j.Cause)
		msg = joinWords(msg, ". ", p.setBack(c).Detail)
		about = followedBy(ofCause(p.m.Instability.located(*j.Cause), failure.AtRestore, p.order.Spec), p.setBack(c))
	}
	return p.say(Starting, p.state(c), msg, said{requeue: quick, about: about})
}

// prove records that the current run works and came from where it should.
func prove(p *pass, c *RunRecord) *Plan {
	p.proven(c)
	return again
}

// proven records that the current run works and came from where it should. The
// old run goes now, and what the job starts from next is this run's or what it came from.
func (p *ledger) proven(c *RunRecord) {
	p.isBack(c)
	p.hasStarted()
	c.Phase, c.PhaseSince, c.Attempts, c.LastErr, c.Denied, c.NotRunning = PhaseProven, p.now, 0, "", nil, time.Time{}
	c.Good, c.AtWork = true, time.Time{}
	c.Life.Proven = true
	p.m.Previous = nil
	p.forgetOld(c)
	p.forgetLoss(c)
	if hasSaved := p.m.Snapshot.Run == c.Run && !p.m.Snapshot.IsZero(); !hasSaved {
		p.record(history.Restored{From: c.Intended})
	}
}

func snapshotAt(path string) flink.Snapshot {
	kind := flink.KindSavepoint
	id, ok := flink.CheckpointID(path)
	if ok {
		kind = flink.KindCheckpoint
	}
	return flink.Snapshot{Path: path, Kind: kind, ID: id}
}

// told reports whether Flink has said where a job came from, whose tasks were first seen to run at a time: by naming it,
// or by naming nothing for a while.
func (p *facts) told(j flink.JobObserved, running time.Time) bool {
	return !j.Unread && (j.Restored != nil || !running.IsZero() && p.now.Sub(running) >= proofLimit)
}

// mute adds why a JobManager does not say where its job came from.
func mute(s flink.RunObserved) string {
	if s.REST.Job == nil || !s.REST.Job.Unread || s.REST.Err == "" {
		return ""
	}
	return checkpointsUntold + bounded(s.REST.Err)
}

// muteFor is the condition reason for a job that runs for long without a word on where it came from; empty: not yet so long.
func (p *facts) muteFor(j flink.JobObserved, running time.Time) string {
	if !j.Unread || running.IsZero() || p.now.Sub(running) <= waitingLong {
		return ""
	}
	return "CheckpointsUnread"
}

// inVain reports whether a job that never ran fails again and again inside Flink, for longer than the starts before it
// were given. Its processes may have been started with what does not hold any more: a container keeps the credentials of
// its start.
func (p *facts) inVain(c *RunRecord, j flink.JobObserved) bool {
	fails := j.State == flink.JobRestarting || j.State == flink.JobFailing
	return c.HA && fails && j.Cause != nil && c.RunningAt.IsZero() && p.now.Sub(c.PhaseSince) >= backoff(p.m.Failures+1, vainFor, vainMost)
}

// fits reports whether Flink's word on where a run's job came from fits what is on record: the path that was meant, or a
// checkpoint of the run itself. In a later life of the job that is the newest known to be completed or a later one, once
// there was any. why says what does not fit.
func fits(c *RunRecord, j flink.JobObserved) (why string, ok bool) {
	came, from := startedEmpty, ""
	if j.Restored != nil {
		from = flink.NormalizePath(j.Restored.Path)
		came = startedFrom + from
	}
	var least int64
	if !c.Life.First && !c.Life.Start.IsZero() {
		least = c.ProvenCheckpoint
	}
	switch n, own := ownCheckpoint(c, j); {
	case own && n >= least:
		return "", true
	case least > 0:
		return fmt.Sprintf(lifeFromElsewhere, came, least), false
	case flink.SamePath(from, c.Intended):
		return "", true
	case c.Intended == "":
		return fmt.Sprintf(meantEmpty, came), false
	}
	return fmt.Sprintf(meantFrom, c.Intended, came), false
}

// ownCheckpoint is the number of the run's own checkpoint that a job came back from.
func ownCheckpoint(c *RunRecord, j flink.JobObserved) (int64, bool) {
	if j.Restored == nil || !flink.AddressOf(j.Restored.Path).IsCheckpointOf(c.Run) {
		return 0, false
	}
	return flink.CheckpointID(j.Restored.Path)
}
