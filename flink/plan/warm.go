package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// abandonUnwanted gives up a run whose job is not handed in yet, when it is not what is wanted any more.
func abandonUnwanted(p *pass, r *RunRecord) *Plan {
	switch {
	case p.suspend() || p.outdated(r):
		return p.abandon(r, specChangedMeanwhile)
	case p.wordGone(r):
		return p.abandon(r, mayNotStartEmpty)
	}
	return nil
}

// obeyRefusal handles an act's definite no.
func obeyRefusal(p *pass, r *RunRecord) *Plan {
	d := r.Denied
	switch {
	case d == nil:
		return nil
	case d.Kind == flink.RefusedNoRoom && r == p.m.Current:
		p.waitForRoom()
		return p.abandon(r, noRoomNow+d.Cause.String())
	case d.Kind == flink.RefusedNoRoom && p.hasCompany(p.m.Current):
		return p.giveUp(r, noRoomNow+d.Cause.String()) // the others keep the room of this one's Flink
	case d.Kind == flink.RefusedNoRoom:
		p.dropNext()
		return p.coldSwitch(noRoomForTwo)
	case !r.final(d):
		return p.giveUp(r, d.Cause.String())
	}
	why := ofCause(d.Cause, failure.AtStart, p.order.Spec)
	if forbidden := p.seen.ForbidsSpec(r.Spec); d.Kind == flink.RefusedPlace && forbidden != "" {
		why = ownWords("%s", forbidden)
	}
	p.refuse(r, string(d.Kind), why)
	if r != p.m.Current {
		p.dropNext()
		return again
	}
	return p.abandon(r, why.Detail)
}

// final reports whether a refusal stands until the spec or the place changes. A spec that ran before is not given up for a
// no of the place, which may pass: an admission webhook was away, a quota's state was not known. Nor for one of its program,
// if nobody asked for anything new: main() may need something that is away.
func (c *RunRecord) final(d *flink.Refusal) bool {
	return d.Permanent() && !c.Unasked && (!c.Good || d.Kind == flink.RefusedProgram)
}

// giveRoom has the processes of the run before end at once, and not only when the current one is proven, if that waits for
// room: its pods may have been lost after the switch, and what is over would keep them from coming back.
func giveRoom(p *pass, c *RunRecord) *Plan {
	if p.m.Previous != nil && wantsRoom(p.look(c)) {
		p.dropPrevious()
	}
	return nil
}

// warmAgain has a successor come up anew that lost a part of it while it waited, or whose replay has to be proven again.
func warmAgain(p *pass, r *RunRecord) *Plan {
	hasOldProof := r == p.m.Next && r.graph().Replay.Accepted && p.now.Sub(r.PhaseSince) > replayProvenFor
	if r.Phase == PhaseChecked && (hasOldProof || !ready(r, p.look(r))) {
		p.warmsAgain(r)
	}
	return nil
}

// giveUpLate gives up a run that did not get ready in time.
func giveUpLate(p *pass, r *RunRecord) *Plan {
	s, first := p.look(r), r == p.m.Current
	limit := p.warmFor(r)
	late := min(p.now.Sub(r.PhaseSince), p.now.Sub(r.WorksSince)) > limit
	if !late || r.Phase != PhaseWarming && !first || first && !r.Waiting.IsZero() || ready(r, s) {
		return nil
	}
	words, within := waiting(r, s), notReadyWithin+age(limit)
	switch {
	case len(words) == 0 && lastEnded(s) != "":
		return p.giveUp(r, within+taskManagersDown+lastEnded(s))
	case len(words) == 0:
		return p.giveUp(r, within+lastAct(r))
	case !first && wantsRoom(s) && asLarge(p.m.Current.Spec, r.Spec):
		p.dropNext()
		return p.coldSwitch(noRoomForTwoSince + bounded(words[0]))
	}
	return p.giveUp(r, within+": "+bounded(words[0]))
}

// ready reports whether a run's Flink cluster can take its job.
func ready(r *RunRecord, s flink.RunObserved) bool {
	want := int(r.Spec.TaskManagers())
	podsStay := s.Eviction == nil && !needsPin(r, s) && !s.HasUnpinnedPods
	return podsStay && s.TaskManagersAlive() >= want && s.REST.Reachable && s.REST.JobsListed && int(s.REST.TaskManagers) >= want
}

// warmFor is how long a run may take to get ready. An image that is being pulled takes its time: to give the run up would
// have the next one begin to pull again, and none would ever come up. On a slow node that holds for the processes, too: while
// another run goes on, each successor gets twice the time of the one before.
func (p *facts) warmFor(r *RunRecord) time.Duration {
	switch {
	case p.pulls(r):
		return pullLimit
	case r == p.m.Next && live(p.m.Current):
		return backoff(p.m.Failures+1, warmLimit, pullLimit)
	}
	return warmLimit
}

// pulls reports whether a run waits for an image, or for its containers to be made of it.
func (p *facts) pulls(r *RunRecord) bool {
	return slices.Contains(waitingReasons(r, p.look(r)), flink.WaitsForImage)
}

// wantsRoom reports whether all that a run waits for is room, which its predecessor may have.
func wantsRoom(s flink.RunObserved) bool {
	room := false
	for _, t := range append(slices.Clone(s.TaskManagers), s.JobManager) {
		if !t.Exists() || t.Waiting == "" {
			continue
		}
		if !t.WantsRoom {
			return false
		}
		room = true
	}
	return room
}

// asLarge reports whether a run of the first spec takes the room that one of the second needs, process by process.
func asLarge(has, needs flink.Spec) bool {
	return has.TaskManagers() >= needs.TaskManagers() &&
		has.JobManager == needs.JobManager && has.TaskManager == needs.TaskManager && has.MemoryBytes() >= needs.MemoryBytes()
}

// warm brings up what is missing of a run's Flink cluster.
func warm(p *pass, r *RunRecord) *Plan {
	if pl := denyForbidden(p, r); pl != nil {
		return pl
	}
	s := p.look(r)
	jm, want := s.JobManager, int(r.Spec.TaskManagers())
	switch {
	case jm.State == flink.ProcessExited && r.Exits >= maxExits:
		return p.giveUp(r, "its JobManager "+exit(jm)+lastAct(r))
	case r.Pin.hasFailed(p.now):
		return p.fallBackToTag(r)
	case r == p.m.Next && fatalCrash(jm, p.order.Spec) != "":
		return p.giveUp(r, fatalCrash(jm, p.order.Spec))
	case !jm.Exists(), s.TaskManagersAlive() < want:
		return p.bringUp(r, s)
	case s.JarMissing != "" && jm.Waiting != "":
		p.deny(r, flink.RefusedJar, bounded(s.JarMissing))
		return obeyRefusal(p, r)
	case needsPin(r, s):
		return p.pinImage(r)
	}
	if _, now := p.drifted(r, s); now {
		return p.putBack(r, s)
	}
	if !ready(r, s) {
		return p.wait(Warming, p.state(r), quick, startingRegistered,
			r.Spec.FlinkVersion, r.Run, s.REST.TaskManagers, want, p.reason(r), lastAct(r))
	}
	return nil
}

// bringUp starts the processes of a run that are missing, or says when.
func (p *pass) bringUp(r *RunRecord, s flink.RunObserved) *Plan {
	switch next := nextReplacement(s); {
	case r.LastErr != "" && p.now.Before(r.TriedAt.Add(backoff(r.Attempts, time.Second, backoffMin))):
		return p.wait(Warming, p.state(r), time.Second, startingFailed, r.Run, r.LastErr)
	case s.JobManager.Exists() && p.now.Before(next):
		return p.wait(Warming, p.state(r), time.Second, taskManagersEnd, r.Run, lastEnded(s), clock(next))
	case s.JobManager.State == flink.ProcessExited:
		p.exited(r)
	}
	msg := fmt.Sprintf(startingFlink, r.Spec.FlinkVersion, r.Run, p.reason(r)) + p.atWork(r)
	return p.say(Warming, p.state(r), msg, said{action: EnsureRun{Launch: p.launchOf(r)}, requeue: quick, about: naming(r.Fetching)})
}

// check runs the program of a successor without starting anything, so that a wrong edit stops nothing.
func check(p *pass, r *RunRecord) *Plan {
	if r.Phase != PhaseWarming {
		return nil
	}
	if from := r.Spec.StartFrom.Snapshot; from != "" && !flink.SamePath(from, p.m.Current.Spec.StartFrom.Snapshot) {
		// A path that the edit names anew must exist, although only a first start uses it.
		if pl := p.findSnapshot(from, "spec.startFrom.snapshot", p.goingOn()); pl != nil {
			if pl == again {
				p.dropNext()
			}
			return pl
		}
	}
	if r.LastErr != "" && r.Attempts >= maxAttempts {
		return p.giveUp(r, programUnchecked+r.LastErr)
	}
	preflight := p.preflight(r, p.stateToTake())
	preflight.Program.Edit = !r.Good && !p.differs(r) // a system that is away must not block the return to the last good version
	preflight.Program.Claims = p.claimsAtCheck(preflight.Program)
	return p.act(Checking, p.state(r), preflight,
		checkingProgram, r.Run, p.reason(r), p.atWork(r))
}

// preflight checks a run's program against the state of a snapshot.
func (p *facts) preflight(r *RunRecord, snapshot string) Preflight {
	program := p.programOf(r, snapshot)
	program.Unchecked = p.checksNever(r)
	program.Follows = snapshot // of a job that works in another cluster
	if c := p.m.Current; c != nil {
		program.Follows = c.toldDir(p.order.Tenant)
	}
	return Preflight{Run: r.Run, Program: program, State: snapshot}
}

// giveUp counts a run that did not come up and abandons it. After some of them a
// spec that never ran is not tried again; one that did is, with back-off, for ever. So is one to which the job has gone
// over already: nothing else runs, and what kept it from coming up may pass.
func (p *pass) giveUp(r *RunRecord, why string) *Plan {
	p.gaveUp(why)
	if p.m.Failures >= maxStarts && !r.Good && (r != p.m.Current || !p.hasWorkedBefore(r)) {
		p.refuse(r, "StartFailed", afterStarts(p.m.Failures, quoting(why, failure.AtStart)))
		if v := failure.ClassifyCause(&flink.Cause{Message: why}, failure.AtStart); v.Away() || r.Phase == PhaseSubmitted {
			p.retryLater()
		}
	}
	return p.abandon(r, why)
}

// abandon gives up a run that never got its job.
func (p *pass) abandon(r *RunRecord, why string) *Plan {
	if r != p.m.Current {
		p.dropNext()
		return p.wait(Switching, p.goingOn(), quick, gaveUpRun, r.Run, why)
	}
	p.endUnread(r, EndAbandoned, &flink.Cause{Message: why})
	if r.End.Gone {
		return p.wait(Ended, p.endState(), quick, gaveUpRun, r.Run, why)
	}
	return p.act(Ended, p.endState(), EndRun{Run: r.Run}, gaveUpRun, r.Run, why)
}

// submit hands in the job of the current run. The phase is on record before the act.
func submit(p *pass, r *RunRecord) *Plan {
	asks := p.asksAtStart(r)
	p.handedIn(r)
	program := p.programOf(r, r.Intended)
	program.Claims = p.claimsAtStart(r)
	program.Edit = asks
	program.Unchecked = asks && p.checksNever(r)
	return p.act(Submitting, p.state(r), Submit{Run: r.Run, Submission: flink.Submission{
		Program: program, JobID: r.Run.JobID(), SnapshotPath: r.Intended,
		AllowNonRestoredState: r.Spec.AllowNonRestoredState, RefuseRowsInFlight: p.refusesRowsInFlight(r),
	}}, startingJob, r.Run, p.reason(r), p.atWork(r))
}

// state is what a person should see while a run is brought up.
func (p *facts) state(r *RunRecord) flink.JobState {
	switch {
	case p.m.Current == nil:
		return flink.Suspended // it stands by
	case r != p.m.Current && p.m.Current.End != nil:
		return p.healing()
	case r != p.m.Current:
		return p.goingOn() // the old run still works
	case p.m.Failures > 0 && p.hasWorkedBefore(r):
		return flink.Failing
	case r.Run.Run > 1 && r.Intended != "":
		return flink.Upgrading
	}
	return flink.Starting
}

func (p *facts) reason(r *RunRecord) string {
	switch {
	case p.isForTries():
		return forTries
	case p.m.Current == nil:
		return toTakeOver
	case r != p.m.Current && p.m.Current.End != nil:
		return fmt.Sprintf(toReadStorage, p.m.Current.Run)
	case r != p.m.Current && p.m.Current.Eviction.Way == ByNextRun && !p.outdated(p.m.Current):
		return fmt.Sprintf(forEviction, p.m.Current.Eviction.Node, p.m.Current.Run)
	case r != p.m.Current && p.tunes(r):
		return fmt.Sprintf(forTuning, explain.Settings(r.Spec, p.m.Current.Spec), p.m.Current.Run)
	case r != p.m.Current:
		return fmt.Sprintf(forGeneration, r.Generation, p.m.Current.Run)
	case r.StartReason == "":
		return "as before"
	}
	return r.StartReason
}

// atWork says for how long a run's program is in main(), if that takes long.
func (p *facts) atWork(r *RunRecord) string {
	switch {
	case r.AtWork.IsZero():
		return ""
	case r.Fetching != "":
		return "; " + r.Fetching
	}
	return mainAtWork + age(p.now.Sub(r.AtWork))
}
