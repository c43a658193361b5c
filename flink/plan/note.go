package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// note takes facts from the observation into memory.
func (p *ledger) note() {
	c := p.m.Current
	if c == nil {
		return
	}
	if c.End == nil && (c.Phase == PhaseSubmitted || c.Phase == PhaseProven) {
		p.noteEviction(c, p.look(c))
	}
	p.seen = p.m.Excused(p.seen)
	s := p.look(c)
	for _, r := range []*RunRecord{c, p.m.Next} {
		if r != nil && r.End == nil {
			r.Entropy = or(p.look(r).Entropy, r.Entropy)
			p.noteWaiting(r, p.look(r))
			p.noteDrift(r, p.look(r))
		}
	}
	if c.End == nil && (c.Phase == PhaseSubmitted || c.Phase == PhaseProven) {
		p.noteWatch(c, s)
		p.noteHA(c, s)
		p.noteLeader(c, s)
		p.noteCrash(c, s)
		p.noteJob(c, s)
	}
	if c.End != nil {
		p.noteEnd(c, s)
	}
	p.noteClaims(c)
	p.noteInstability(c)
}

// noteWatch remembers whether a job that was handed in may have run, and completed a checkpoint, between two looks.
func (p *ledger) noteWatch(c *RunRecord, s flink.RunObserved) {
	last := c.lastLook()
	switch {
	case c.Phase != PhaseSubmitted:
		c.LookedAt = time.Time{}
	case s.REST.JobsListed:
		absent := s.REST.Job == nil
		if absent && c.TriedAt.After(last) {
			last = c.TriedAt // it was not there before that
		}
		if long := p.seen.At.Sub(last) > unwatchedFor; long && (!absent || !c.HA && c.AtWork.IsZero()) {
			c.Unwatched = true // with high availability, what an absent job completed is on its record
		}
		c.LookedAt = p.seen.At
	}
}

// lastLook is when the job of a run that was handed in was last known not to run yet, or was looked at.
func (c *RunRecord) lastLook() time.Time {
	if c.PhaseSince.After(c.LookedAt) {
		return c.PhaseSince
	}
	return c.LookedAt
}

// refused reports whether a run's hand-in was refused, and started nothing for certain.
func (c *RunRecord) refused() bool {
	return c.Denied != nil && c.Denied.Permanent() && !halfProgram(*c.Denied)
}

// vanished reports whether a run's job is not there any more, or may have come and gone while nobody looked. Handed in once more
// it would begin anew beside its own checkpoints.
func (c *RunRecord) vanished() bool {
	return c.Seen || c.Phase == PhaseProven || c.Unwatched && !c.refused()
}

// noteJob takes what REST says of a run's job.
func (p *ledger) noteJob(c *RunRecord, s flink.RunObserved) {
	j := s.REST.Job
	untold := c.EndUnread
	c.EndUnread = time.Time{}
	(*watch.Progress)(&c.Progress).Note(j, c.Spec.FlinkConfiguration, c.Phase == PhaseProven, p.now)
	switch {
	case j == nil && !c.AfterJob.IsZero() && s.REST.JobsListed:
		p.end(c, EndLost, nil) // restarted: it knows nothing of a job that finished before
		return
	case j == nil && c.HA:
		return // it may come back by itself: markDeadRun says when not
	case j == nil:
		p.noteMissing(c, s)
		return
	}
	c.Seen = true
	if over := flink.JobTerminal(j.State); !over {
		c.OverSince = time.Time{}
	} else if c.OverSince.IsZero() {
		c.OverSince = p.now
	}
	c.CheckpointsUnread = j.Unread && (c.CheckpointsUnread || c.RunningAt.IsZero() && j.AllRunning())
	if c.EndUnread = p.untold(c, s, untold); !c.EndUnread.IsZero() {
		return
	}
	c.Retention = or(j.Retention, c.Retention)
	p.noteRescale(c, *j)
	p.noteLimits(c, *j)
	p.noteGroups(c, *j)
	p.noteSnapshot(c, *j)
	p.noteFence(c, *j)
	p.noteSources(c, *j)
	p.noteReplay(c, *j)
	switch {
	case flink.JobTerminal(j.State) && j.Cause.IsFence():
		p.endFenced(c)
	case flink.JobTerminal(j.State) && j.Cause.IsSaved() && j.Latest.Kind == flink.KindSavepoint:
		p.saved(c, j.Latest.Path)
	case flink.JobTerminal(j.State) && j.Cause.IsSaved() && c.mayHaveSaved():
		p.end(c, EndStopped, nil) // the fence does not say where the savepoint is: the directory of the stop tells
	case j.State == flink.JobFinished:
		if c.StopTrigger == "" && !stoppedByAnother(c, *j) && p.mainGoesOn(c, s) {
			return
		}
		p.noteDone(c, s)
	case j.State == flink.JobCanceled && !c.CancelSince.IsZero():
		p.end(c, EndCanceled, nil)
	case j.State == flink.JobCanceled && mainFailure(c, s) != nil:
		p.end(c, EndFailed, mainFailure(c, s)) // Flink's application mode cancels what still runs then, too
	case j.State == flink.JobCanceled:
		p.end(c, EndLost, &flink.Cause{Message: p.canceledBy(*j), At: p.now})
	case j.State == flink.JobFailed:
		cause := j.Cause
		if cause == nil {
			cause = &flink.Cause{Message: noCause}
		}
		if cause.At.IsZero() { // noteInstability counts those with a time
			p.failed(*cause)
		}
		p.end(c, EndFailed, cause)
	case c.StopTrigger != "":
		p.noteTrigger(c, s)
	}
	if c.End != nil {
		p.lastWord(c, s)
		return
	}
	p.noteTasks(c, j.AllRunning())
	p.noteRunsOn(c, *j)
	p.noteCommits(c, *j)
	(*watch.Idle)(&c.Idle).Note(j.IdleState, c.Checkpoint.ID)
	switch reduced := j.AllRunning() && j.Parallelism > 0 && j.Parallelism < j.Wanted && int(s.REST.TaskManagers) < watch.Working(s); {
	case !reduced || c.Phase != PhaseProven:
		c.ReducedSince = time.Time{}
	case c.ReducedSince.IsZero():
		c.ReducedSince = p.now
	}
	if !c.HA && !j.AllRunning() && p.hung(c, s) {
		p.end(c, EndLost, hungCause())
	}
}

// noteDone records the end of a run whose job Flink says is FINISHED: stopped with a savepoint, or done by itself.
func (p *ledger) noteDone(c *RunRecord, s flink.RunObserved) {
	if c.StopTrigger != "" {
		p.noteStopped(c, s)
		return
	}
	last := s.REST.Job.Latest
	if c.isOfStop(last) {
		p.saved(c, last.Path) // by a stop of ours, whose record was lost: nobody else writes there
		return
	}
	p.noteFinished(c)
	if stoppedByAnother(c, *s.REST.Job) {
		p.record(history.Saved{Snapshot: c.Checkpoint.Path}, c.Checkpoint)
	}
}

// isOfStop reports whether a snapshot is the savepoint of the run's last stop.
func (c *RunRecord) isOfStop(s flink.Snapshot) bool {
	_, below := flink.AddressOf(s.Path).Below(flink.AddressOf(c.StopDir))
	return below && s.Kind == flink.KindSavepoint
}

// stoppedByAnother reports whether somebody else stopped a job that is FINISHED with a savepoint: sources that are done leave
// a last checkpoint.
func stoppedByAnother(c *RunRecord, j flink.JobObserved) bool {
	return j.Latest.Kind == flink.KindSavepoint && flink.SamePath(j.Latest.Path, c.Checkpoint.Path)
}

// untold is since when a job is over whose last checkpoints could not be read yet, zero when that is no reason to wait any
// more. Its JobManager stays and will tell; once the end is on record it goes. What it says right after the end may be an
// answer from before, and lack the last checkpoint.
func (p *facts) untold(c *RunRecord, s flink.RunObserved, since time.Time) time.Time {
	j := s.REST.Job
	stopped := j.State == flink.JobFinished && c.StopTrigger != "" && !s.REST.TriggerGone // what it left is the answer to that
	last := s.REST.Archived || p.seen.At.Sub(c.OverSince) >= config.AnswersFor
	hasToldAll := last && !j.Unread && !savepointUntold(*j)
	switch {
	case hasToldAll || stopped || !flink.JobTerminal(j.State):
		return time.Time{}
	case since.IsZero():
		return p.now
	case p.now.Sub(since) >= untoldLimit:
		return time.Time{}
	}
	return since
}

func hungCause() *flink.Cause {
	return &flink.Cause{Message: taskManagersHung + age(silentAfter)}
}

// hung reports whether a job's tasks do not run for want of TaskManagers whose
// processes live: nobody replaces those, and they had time to come back.
func (p *facts) hung(c *RunRecord, s flink.RunObserved) bool {
	since := c.NotRunning
	if c.Phase == PhaseSubmitted {
		since = c.PhaseSince
	}
	leaving := p.order.Deleted || c.StopTrigger != "" || !c.CancelSince.IsZero()
	if leaving || since.IsZero() || min(p.now.Sub(since), p.now.Sub(c.WorksSince)) < silentAfter {
		return false // one that has just got its node may seem old: the clock there may be minutes behind
	}
	old := 0
	for _, t := range s.TaskManagers {
		if t.Exists() && t.Waiting == "" && !t.StartedAt.IsZero() && p.now.Sub(t.StartedAt) >= silentAfter {
			old++
		}
	}
	return int(s.REST.TaskManagers) < old
}

// noteSnapshot takes a run's newest snapshot, if that is newer than what is known and the run came from where it should.
func (p *ledger) noteSnapshot(c *RunRecord, j flink.JobObserved) {
	k := j.Latest
	if c.HA && !c.Life.First && !c.Life.Proven {
		return // nor what a JobManager writes that has not said yet where it came from
	}
	if k.IsZero() || flink.SamePath(k.Path, c.Checkpoint.Path) || k.Kind == flink.KindCheckpoint && k.ID < c.Checkpoint.ID {
		return
	}
	if _, ok := fits(c, j); !ok && c.Phase != PhaseProven {
		return // what a run writes that came back from elsewhere is nothing to go on from
	}
	k.Run = c.Run
	c.Checkpoint = k
	if k.Kind == flink.KindCheckpoint {
		if c.Elsewhere = c.checkpointsDir(p.order.Tenant); flink.SamePath(c.Elsewhere, c.toldDir(p.order.Tenant)) {
			c.Elsewhere = ""
		}
	}
	if c.HA {
		c.Newest, c.ProvenCheckpoint = max(c.Newest, k.ID), max(c.ProvenCheckpoint, k.ID)
	}
	p.takeNewest(k)
}

// noteTasks remembers since when a run's tasks run, or do not.
func (p *ledger) noteTasks(c *RunRecord, all bool) {
	switch {
	case all && c.RunningAt.IsZero():
		c.RunningAt = p.now
	case all || c.Phase != PhaseProven:
		c.NotRunning = time.Time{}
		if calm := c.Phase == PhaseProven && p.m.Next == nil; calm && min(p.now.Sub(c.PhaseSince), p.now.Sub(p.m.RetryAt)) > provenFor {
			p.m.Failures, p.m.RetryAt = 0, time.Time{}
		}
	case c.NotRunning.IsZero():
		c.NotRunning = p.now
	}
}

// noteStopped records the end of a run that was stopped, once its savepoint is known.
func (p *ledger) noteStopped(c *RunRecord, s flink.RunObserved) {
	t, last := s.REST.Trigger, s.REST.Job.Latest
	switch {
	case t != nil && t.Completed && t.Location != "":
		p.saved(c, flink.NormalizePath(t.Location))
	case t != nil && t.Completed:
		p.noteFinished(c) // a stop that fails leaves the job running: it finished by itself
	case s.REST.TriggerGone && c.isOfStop(last):
		p.saved(c, last.Path) // nobody else writes there
	case s.REST.TriggerGone:
		p.end(c, EndStopped, nil) // FINISHED, and no path to be had over REST: its directory tells
	}
}

// saved records that a run was stopped with a savepoint.
func (p *ledger) saved(c *RunRecord, path string) {
	snap := flink.Snapshot{Path: path, Kind: flink.KindSavepoint, CompletedAt: p.now, Run: c.Run}
	p.end(c, EndStopped, nil)
	c.End.Snapshot, c.End.Listed = snap, true
	p.takeNewest(snap)
	p.m.Savepoint = SavepointRecord{}
}

// noteFinished records that a job is done. Flink removes its checkpoints, and an
// older savepoint is behind what it made visible: nothing is left to go on from.
func (p *ledger) noteFinished(c *RunRecord) {
	p.hasSaved()
	p.end(c, EndFinished, mainFailure(c, p.look(c)))
	p.record(history.Finished{})
	p.m.Earlier = flink.Snapshot{}
}

// noteTrigger records that a stop failed: the job runs on. So it does where a task was lost after the savepoint had been
// written: Flink starts the job again from the checkpoint before, and what it does from then on is not in that savepoint.
func (p *ledger) noteTrigger(c *RunRecord, s flink.RunObserved) {
	t := s.REST.Trigger
	ends := t != nil && t.Location != "" && (t.Failure == nil || s.REST.Job.State == flink.JobFailing)
	if t == nil || !t.Completed || ends {
		return
	}
	p.m.Savepoint.Attempt++
	p.m.Savepoint.LastErr = t.Failure.String()
	p.m.Savepoint.RetryAt = p.now.Add(backoff(p.m.Savepoint.Attempt, backoffMin, backoffMax))
	p.stopFailed(c)
}

// noteMissing records the end of a run whose JobManager or job is gone.
func (p *ledger) noteMissing(c *RunRecord, s flink.RunObserved) {
	jm := s.JobManager
	switch {
	case jm.State == flink.ProcessExited:
		p.end(c, EndLost, &flink.Cause{Message: "its JobManager " + exit(jm) + lastAct(c)})
	case jm.State == flink.ProcessAbsent:
		p.end(c, EndLost, &flink.Cause{Message: jobManagerGone})
	case s.REST.JobsListed && c.vanished():
		p.end(c, EndLost, &flink.Cause{Message: jobGone})
		c.End.Unheard = !c.Seen && c.Attempts > 0 && c.LastErr == "" // it was taken, and nobody knows where it wrote
	case jm.Waiting != "": // it had its job in memory alone, and says so when it answers
	case !s.REST.Reachable && !s.REST.SilentSince.IsZero() && p.now.Sub(s.REST.SilentSince) >= silentAfter:
		p.end(c, EndLost, &flink.Cause{Message: jobManagerSilent + age(p.now.Sub(s.REST.SilentSince))})
		c.End.Unheard = true
	}
}

// noteEnd completes the record of a run that is over.
func (p *ledger) noteEnd(c *RunRecord, s flink.RunObserved) {
	e := c.End
	if !s.Alive() {
		if c.HA && e.GoneAt.IsZero() {
			e.GoneAt = p.now
		}
		e.Gone = true
	}
	if j := s.REST.Job; !e.Listed && !e.Gone && j != nil && j.State != flink.JobFinished {
		p.noteSnapshot(c, *j) // while its processes do not end its job may go on
	}
	if e.Listed || !e.Gone {
		return
	}
	if s.REST.Archived && s.REST.Job.State == flink.JobFinished && e.Kind != EndStopped {
		// It was taken for lost, or canceled, and was done by then: Flink has deleted its checkpoints.
		p.noteSnapshot(c, *s.REST.Job)
		p.noteDone(c, s)
		c.End.Gone, c.End.GoneAt = true, e.GoneAt
		e = c.End
	}
	if e.Listed {
		return
	}
	if p.notePointers(c, s); e.Listed {
		return
	}
	n := p.seen.Newest
	if n != nil && n.Run == c.Run && n.Read && !e.Remote {
		p.noteStored(c, n.Snapshot)
		return
	}
	if n != nil && n.Run == c.Run {
		p.noteRemote(c, *n)
	}
	if n != nil && n.Run == c.Run && n.Err != "" && c.Spec.StateStorage.Root == "" {
		e.Listed = true // nowhere to read, since it had nowhere to keep anything
		return
	}
	if n == nil || n.Run != c.Run || n.Err != "" || c.HAFault != "" || c.HA && p.now.Sub(e.GoneAt) < readAfter {
		return
	}
	found := n.Snapshot
	if c.HA && e.Kind == EndStopped && found.Kind != flink.KindSavepoint {
		return // its savepoint is newer than any checkpoint
	}
	if c.HA && found.Kind == flink.KindCheckpoint && found.ID <= c.RestoredID {
		found = flink.Snapshot{} // what it came from stands on its record too
	}
	switch {
	case e.Kind == EndStopped && found.IsZero():
		p.noteFinished(c) // FINISHED, and no stop of ours left a savepoint: it was done by itself
		c.End.Gone = true
		return
	case lost(c, found), found.IsZero() && (c.mute() || c.droppedUnseen()):
		return // says so in ended
	}
	e.Listed = true
	if found.IsZero() {
		return
	}
	found.Run = c.Run
	e.Snapshot = found
	p.takeNewest(found)
}

// lost reports whether a dead run's directory holds less than was seen to be completed.
func lost(c *RunRecord, found flink.Snapshot) bool {
	seen := c.Checkpoint
	if seen.IsZero() || seen.Kind == flink.KindSavepoint || found.Kind == flink.KindSavepoint {
		return false
	}
	return found.IsZero() || found.ID < seen.ID
}

// mute reports whether a run's job ran, or may have while its JobManager lived without an answer, and was never heard of
// checkpoints: a program may have them written elsewhere than where it was meant to.
func (c *RunRecord) mute() bool {
	unheard := c.End != nil && c.End.Unheard && (c.Phase == PhaseSubmitted || c.Elsewhere != "" && !c.Unasked)
	return !c.HA && (c.CheckpointsUnread || unheard) && c.Checkpoint.IsZero()
}

// droppedUnseen reports whether a run's JobManager may have deleted checkpoints that nobody saw: its program has it do so
// when it is told to end.
func (c *RunRecord) droppedUnseen() bool {
	return !c.HA && c.End.Unheard && c.Retention == flink.RetentionDropped
}

func (p *ledger) end(c *RunRecord, k EndKind, cause *flink.Cause) {
	c.End = &End{Kind: k, At: p.now, Cause: cause, Listed: k == EndFinished || k == EndAbandoned}
}

// Note takes an act's answer into memory. Called by the one who acted, with the
// memory that Next gave, before the next look.
func Note(m Memory, a Action, out Outcome, now time.Time) Memory {
	m = m.clone()
	if e, ok := a.(EndRun); ok {
		return m.ended(e.Run, out, now)
	}
	if a, ok := a.(FetchAhead); ok && m.fetchOf(a) != nil {
		m.fetchOf(a).note(a, out, now)
	}
	if c := m.Current; c != nil {
		c.Rescales.Step.note(a, out, now)
		c.Verification.note(a, out, now)
	}
	r := m.of(a)
	if r == nil {
		return m
	}
	if out.Claims != nil {
		r.Sources.Claims = out.Claims.After(m.Sources.Claims)
	}
	if out.AtWork {
		if r.AtWork.IsZero() {
			r.AtWork = now
		}
		r.Fetching = bounded(out.Fetching)
		return m
	}
	r.AtWork, r.Fetching = time.Time{}, ""
	r.Attempts++
	r.TriedAt, r.LastErr, r.Denied = now, out.Err, out.Refusal
	if out.Err == "" {
		r.Denied = nil
		if _, ok := a.(Preflight); ok && r.Phase == PhaseWarming {
			r.Phase, r.PhaseSince, r.Attempts, r.Graph = PhaseChecked, now, 0, out.Graph
		}
		if _, ok := a.(EnsureRun); ok {
			r.Attempts = 0
		}
	}
	return m
}

// of finds the record that an action is about.
func (m Memory) of(a Action) *RunRecord {
	var run flink.Run
	switch a := a.(type) {
	case EnsureRun:
		run = a.Launch.Run
	case Preflight:
		run = a.Run
	case Submit:
		run = a.Run
	default:
		return nil
	}
	for _, r := range []*RunRecord{m.Current, m.Next} {
		if r != nil && r.Run == run {
			return r
		}
	}
	return nil
}
