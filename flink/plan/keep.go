package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// waitForJobManager leaves a run alone whose JobManager does not answer: its job may well go on.
func waitForJobManager(p *pass, c *RunRecord) *Plan {
	if !live(c) || p.look(c).REST.Reachable {
		return nil
	}
	s := p.look(c)
	if c.HA {
		return p.silentHA(c, s)
	}
	since := p.silence(s)
	st := flink.Running
	switch {
	case p.order.Deleted || p.suspend():
		st = p.stopState()
	case s.JobManager.Waiting != "":
		return p.wait(Silent, flink.Failing, time.Second, silentRestarts, c.Run, age(since))
	case since > 10*time.Second:
		st = flink.Unknown
	}
	return p.wait(Silent, st, time.Second, silentUntil, c.Run, age(since), age(silentAfter))
}

// live reports whether there is a run and it is not over.
func live(c *RunRecord) bool { return c != nil && c.End == nil }

// replaceTaskManagers starts what is missing of a run's TaskManagers, when it is time for that.
func replaceTaskManagers(p *pass, c *RunRecord) *Plan {
	if missing, now := p.lacks(c); !missing || !now {
		return nil
	}
	return p.replaceTaskManager(c)
}

// waitForTaskManagers says when what is missing is started.
func waitForTaskManagers(p *pass, c *RunRecord) *Plan {
	if missing, _ := p.lacks(c); !missing {
		return nil
	}
	return p.replaceTaskManager(c)
}

// lacks reports whether TaskManagers of a run are missing, and whether they may be started now.
func (p *facts) lacks(c *RunRecord) (missing, now bool) {
	s := p.look(c)
	missing = s.TaskManagersAlive() < int(c.Spec.TaskManagers()) && s.JobManager.Exists()
	return missing, missing && !p.now.Before(replacedAt(c, s))
}

// replacedAt is when TaskManagers of a run may be started again.
func replacedAt(c *RunRecord, s flink.RunObserved) time.Time {
	if c.LastErr != "" {
		return c.TriedAt.Add(backoff(c.Attempts, time.Second, backoffMax))
	}
	return nextReplacement(s)
}

func (p *pass) replaceTaskManager(c *RunRecord) *Plan {
	s := p.look(c)
	msg := fmt.Sprintf(taskManagersMissing, s.TaskManagersAlive(), c.Spec.TaskManagers(), c.Run, lastEnded(s))
	st := flink.Failing
	if s.Shared != nil { // the tasks of this job may be elsewhere
		msg, st = sharedMissing+lastEnded(s), p.goingOn()
	}
	if p.order.Deleted || p.suspend() {
		st = p.stopState()
	}
	if at := replacedAt(c, s); p.now.Before(at) {
		return p.wait(TaskManagerLost, st, time.Second, nextTryAt, msg, clock(at), lastTry(c))
	}
	return p.act(TaskManagerLost, st, EnsureRun{Launch: p.launchOf(c)}, "%s%s", msg, lastTry(c))
}

// lastEnded says how the last one of a run's TaskManagers ended that did; empty: none did.
func lastEnded(s flink.RunObserved) string {
	for _, t := range slices.Backward(s.TaskManagers) {
		if t.State == flink.ProcessExited {
			return theLastOne + exit(t)
		}
	}
	return ""
}

func lastTry(c *RunRecord) string {
	if c.LastErr == "" {
		return ""
	}
	return lastError + c.LastErr
}

// nextReplacement is when a run's TaskManager may be started again: at once after a
// long life, and ever later while they end soon after their start.
func nextReplacement(s flink.RunObserved) time.Time {
	ended, last := 0, time.Time{}
	for _, t := range s.TaskManagers {
		if t.State == flink.ProcessExited {
			ended++
			last = t.StartedAt
		}
	}
	if ended == 0 {
		return time.Time{}
	}
	return last.Add(backoff(ended, time.Second, time.Minute))
}

func stopToSuspend(p *pass, c *RunRecord) *Plan {
	if !p.suspend() {
		return nil
	}
	p.dropNext()
	if pl := p.leaveAtCheckpoint(c); pl != nil {
		return pl
	}
	return p.stop(Suspending, flink.Suspending, toSuspend)
}

func dropSuccessor(p *pass, _ *RunRecord) *Plan {
	p.dropNext()
	return nil
}

func putBackDrifted(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	if is, _ := p.drifted(c, s); !is {
		return nil
	}
	return p.putBack(c, s)
}

// tellRefused says that what is wanted cannot start, and what goes on instead.
func tellRefused(p *pass, c *RunRecord) *Plan {
	if !p.refused() {
		return nil
	}
	f := p.m.Refused
	about := withoutEarlierSnapshot(f.explained(p.order))
	msg := fmt.Sprintf(editRefused, f.Generation, about.Detail, c.Generation)
	if f.Generation == c.Generation {
		what := restartRefused
		if f.Restart == c.Restart {
			what = tuningRefused
		}
		about = ledBy(what, about)
		msg = fmt.Sprintf(keepsRunning, about.Detail, c.Run)
	}
	if about.RetryAt = p.retryAt(); !about.RetryAt.IsZero() {
		msg += nextTry + clock(about.RetryAt)
	}
	return p.say(PreflightRefused, p.goingOn(), msg, said{stalled: f.Reason, requeue: p.rhythm(), about: about})
}

func tellSeveralJobs(p *pass, c *RunRecord) *Plan {
	n := len(p.look(c).REST.OtherJobs)
	if n == 0 {
		return nil
	}
	return p.say(SeveralJobs, p.goingOn(), fmt.Sprintf(otherJobs, p.worksSince(c), n),
		said{stalled: "SeveralJobs", requeue: slow})
}

// waitForTasks leaves it to Flink to start tasks again.
func waitForTasks(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	j := s.REST.Job
	if j.AllRunning() {
		return nil
	}
	msg := fmt.Sprintf(tasksNotRunning, c.Run, j.TasksRunning, j.TasksTotal, j.State)
	if j.Cause != nil {
		msg += lastFailure + p.remedy(p.m.Instability.located(*j.Cause)) + lastWords(s, *j.Cause)
	}
	return p.wait(TasksNotRunning, flink.Failing, time.Second, "%s", msg)
}

// tellTooNarrow says that a job runs at a lower parallelism than it wants. A program that wants less than the spec offers is
// as it should be.
func tellTooNarrow(p *pass, c *RunRecord) *Plan {
	rest := p.look(c).REST
	j := rest.Job
	if j.Parallelism <= 0 || j.Parallelism >= j.Wanted || p.m.Instability.lasts() {
		return nil
	}
	how := said{requeue: time.Second, about: ownWords(slotsMissing, j.Parallelism, j.Wanted)}
	if j.Wanted > c.Spec.Parallelism && rest.TaskManagers >= c.Spec.TaskManagers() {
		how = said{
			stalled: "Parallelism", requeue: p.rhythm(),
			about: advising(ownWords(parallelismInProgram, j.Parallelism, j.Wanted, j.Wanted, c.Spec.Parallelism, j.Wanted), flink.RemedyEdit),
		}
	}
	return p.say(TasksNotRunning, flink.Running, p.worksSince(c)+". "+how.about.Detail, how)
}

func tellNoCheckpoints(p *pass, c *RunRecord) *Plan {
	s := p.look(c)
	trouble := watch.Progress(c.Progress).Overdue(*s.REST.Job, p.mayRest(), p.now)
	if trouble == "" {
		return nil
	}
	about := watch.Progress(c.Progress).ExplainOverdue(*s.REST.Job)
	return p.say(NoCheckpoints, flink.Running, trouble+p.lately(s), said{stalled: string(NoCheckpoints), requeue: p.rhythm(), about: about})
}

func tellInSync(p *pass, c *RunRecord) *Plan {
	return p.say(InSync, flink.Running, p.worksSince(c)+p.sharing(c)+p.onNodes(c)+p.digestWords(c)+p.lately(p.look(c))+p.scaleDownWords(c),
		said{ready: true, requeue: p.rhythm(), about: p.ofWorking(c)})
}

// worksSince says for how long a run has worked, and where it came from.
func (p *facts) worksSince(c *RunRecord) string {
	from := startedEmpty
	switch {
	case c.Intended != "":
		from = "from " + brief(c.Intended)
	case c.StartReason == adopted:
		from = adopted
	case c.StartReason != "":
		from = "started " + c.StartReason
	}
	msg := fmt.Sprintf(runningSince, when(c.PhaseSince), from)
	if !c.Recovered.IsZero() {
		msg += fmt.Sprintf(recoveredAt, when(c.Recovered), brief(c.Restored))
	}
	msg += p.rescaleWords(c) + p.ofSwitch(c).Detail
	if p.m.Loss != nil {
		msg += ". " + watch.Loss(*p.m.Loss).Words()
	}
	return msg + watch.Idle(c.Idle).Words()
}

// lately tells of what a job that runs again has just come through: it may do so every other minute.
func (p *facts) lately(s flink.RunObserved) string {
	j := s.REST.Job
	if c := j.Cause; c != nil && j.Restarts > 0 && p.recent(c.At) {
		return fmt.Sprintf(tasksRestarted, times(int(j.Restarts)), clock(c.At), explained(failure.Context(*c)+bounded(c.String()), c.Message), lastWords(s, *c))
	}
	for _, t := range s.TaskManagers {
		if t.Exists() && t.Restarts > 0 && t.Reason != "" && p.recent(t.StartedAt) {
			return fmt.Sprintf(taskManagerRestarted, t.ID, times(t.Restarts), clock(t.StartedAt), t.Reason)
		}
	}
	return ""
}

// recent reports whether something happened so lately that it is worth a word.
func (p *facts) recent(at time.Time) bool { return !at.IsZero() && p.now.Sub(at) < latelyFor }

// rhythm is how often a run in sync is looked at: often enough to see each checkpoint.
func (p *facts) rhythm() time.Duration {
	return min(max(p.m.Current.Spec.CheckpointInterval()/2, time.Second), slow)
}

// goingOn is the state of the current run as seen now, while something else is prepared.
func (p *facts) goingOn() flink.JobState {
	if c := p.m.Current; c != nil && c.End == nil && c.Phase == PhaseProven {
		if j := p.look(c).REST.Job; j != nil && j.AllRunning() {
			return flink.Running
		}
		return flink.Failing
	}
	return flink.Upgrading
}
