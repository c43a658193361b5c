package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// mainGoesOn reports whether the program is at work, or may be, although the run's job has finished.
func (p *ledger) mainGoesOn(c *RunRecord, s flink.RunObserved) bool {
	m := s.REST.Program
	if m == nil || m.Main == flink.MainFinished || m.Main == flink.MainFailed || s.REST.Archived {
		return false
	}
	if c.AfterJob.IsZero() {
		c.AfterJob = p.now
	}
	c.MainSeen = c.MainSeen || m.Main == flink.MainRunning
	return true
}

// mainFailure is why the program of a run failed, nil when it did not.
func mainFailure(c *RunRecord, s flink.RunObserved) *flink.Cause {
	m := s.REST.Program
	switch {
	case m != nil && m.Main == flink.MainFailed:
		return cmp.Or(m.Cause, &flink.Cause{Message: mainFailed})
	case m != nil && m.Main == flink.MainFinished:
	case m != nil && len(m.Jobs) < 2 && !c.MainSeen: // lost before main() could say that it was done with its only job
	case s.REST.Archived && s.REST.Job.State == flink.JobFinished && (m != nil || !c.AfterJob.IsZero()):
		return lostAtWork(c)
	}
	return nil
}

func lostAtWork(c *RunRecord) *flink.Cause {
	return &flink.Cause{Message: "run " + c.Run.String() + lostWhileMainRan}
}

// letMainGoOn waits for the program of a run whose job has finished, until something else is wanted.
func letMainGoOn(p *pass, c *RunRecord) *Plan {
	if !live(c) || c.AfterJob.IsZero() {
		return nil
	}
	if p.order.Deleted || p.suspend() || c.Restart != p.order.Restart {
		p.endDone(c)
		return nil
	}
	if missing, _ := p.lacks(c); missing {
		return p.replaceTaskManager(c)
	}
	m := p.look(c).REST.Program
	if m != nil && m.Main == flink.MainNone {
		return p.act(ProgramAtWork, flink.Running, Submit{Run: c.Run, Submission: flink.Submission{
			Program: p.programOf(c, c.Intended), JobID: c.Run.JobID(), SnapshotPath: c.Intended, AllowNonRestoredState: c.Spec.AllowNonRestoredState,
			Again: true,
		}}, runsMainAgain, c.Run)
	}
	if m == nil || m.Main == flink.MainUnknown {
		return p.wait(ProgramAtWork, flink.Unknown, time.Second, programUntold, c.Run)
	}
	msg := fmt.Sprintf(programRunning, c.Run)
	if n := len(m.Jobs); n > 1 {
		msg += fmt.Sprintf(" (job %d)", n)
	}
	how := said{ready: true, requeue: time.Second}
	if p.outdated(c) {
		msg += editAfterJob
		how.about = advising(ownWords("its job has finished, and its program is still running"+editAfterJob), flink.RemedyRestart)
	}
	return p.say(ProgramAtWork, flink.Running, msg, how)
}

// lostProgram turns the loss of a run into the end of its program, if its job had finished: no checkpoint of the job is
// left, and to run the program again would repeat finished work. That is for a person to decide.
func (p *ledger) lostProgram(c *RunRecord) {
	if e := c.End; !c.AfterJob.IsZero() && (e.Kind == EndLost || e.Kind == EndFailed) {
		e.Kind, e.Listed = EndFinished, true
		p.record(history.Finished{})
		e.Cause = lostAtWork(c)
	}
}
