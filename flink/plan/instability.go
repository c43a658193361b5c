package plan

import (
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

const (
	steadyAfter  = 30 * time.Second // tasks run at least this long after a failure until the job is ready
	relatedFor   = 3 * time.Minute  // a failure after a longer uptime is a first one again
	kafkaWaits   = time.Minute      // a Kafka client without a broker throws after this long; its task is RUNNING meanwhile
	lossesInLoop = 3                // lost TaskManagers in a row that are no accident
)

// Instability is what is remembered of a job's recent failures, across its runs. Tasks run between two failures too, so that
// alone does not make a job ready.
type Instability struct {
	Count    int           `json:",omitzero"` // failures, each soon after the one before
	Since    time.Time     `json:",omitzero"` // of the first
	Last     time.Time     `json:",omitzero"` // when the newest was seen
	Reported time.Time     `json:",omitzero"` // the same by Flink's clock, to count it once
	Cause    flink.Cause   `json:",omitzero"` // the newest; a lost TaskManager does not replace one of the job's own
	Up       time.Time     `json:",omitzero"` // since when all tasks run; zero while they do not
	Saved    int64         `json:",omitzero"` // checkpoints that were complete then
	Uptime   time.Duration `json:",omitzero"` // the longest between two of the failures
	Stalled  bool          `json:",omitzero"` // it has lasted longer than a minute
	Steady   bool          `json:",omitzero"` // the job has recovered from the newest
	Suspects Suspects      `json:",omitzero"`
	OnlyLost bool          `json:",omitzero"` // of the newest, no more is known than that a TaskManager is gone
}

func (f Instability) lasts() bool { return f.Count > 0 && !f.Steady }

func (f Instability) verdict() failure.Verdict {
	return failure.ClassifyCause(&f.Cause, failure.AtRunning)
}

// ofProcess reports whether a cause only says that a TaskManager is gone.
func ofProcess(c flink.Cause) bool {
	id := failure.ClassifyCause(&c, failure.AtRunning).ID
	return strings.HasPrefix(id, "taskmanager-") || id == "no-slots"
}

// located is a cause with the task that was known when it was new: during a restart Flink lists no vertices.
func (f Instability) located(c flink.Cause) flink.Cause {
	if c.Class == f.Cause.Class && (c.Task == "" || c.At.Equal(f.Cause.At)) {
		c.Task = or(f.Cause.Task, c.Task)
	}
	return c
}

// with is f after one more failure.
func (f Instability) with(c flink.Cause, now time.Time) Instability {
	same := c.Class == f.Cause.Class || ofProcess(c) && ofProcess(f.Cause)
	if f.Count == 0 || f.Steady && !same {
		f = Instability{Since: now, Reported: f.Reported, Cause: c}
	}
	if !ofProcess(c) || ofProcess(f.Cause) {
		f.Cause = f.located(c)
	}
	if f.Steady || !same && !c.Record.IsProven() {
		f.Suspects = Suspects{}
	}
	f.Suspects = f.Suspects.after(c.Record)
	f.OnlyLost = ofProcess(c)
	f = f.down(now)
	f.Count, f.Last, f.Steady = f.Count+1, now, false
	f.Stalled = f.Stalled || f.proof() > 0 && now.Sub(f.Since) > waitingLong || f.verdict().ID == failure.KafkaUnreachable
	return f
}

// withFatalTask names the failure of a task that has ended a lost TaskManager. In a shared Flink, that may be another job's.
func (f Instability) withFatalTask(s flink.RunObserved) Instability {
	isAlone := s.Shared == nil || len(s.Shared.Jobs) == 0
	for _, t := range slices.Backward(s.TaskManagers) {
		c := t.FatalTask
		if !f.OnlyLost || c == nil || f.Last.Sub(c.At).Abs() > sameLoss {
			continue
		}
		isItsTask := func(v flink.Vertex) bool { return failure.OneLine(v.Name) == c.Task }
		if isAlone || s.REST.Job != nil && slices.ContainsFunc(s.REST.Job.Vertices, isItsTask) {
			f.Cause = *c
			f.Cause.Task = failure.SinksIn(c.Task)
			f.OnlyLost = false
			f.Suspects = Suspects{}
		}
	}
	return f
}

// down is f once not all tasks run.
func (f Instability) down(now time.Time) Instability {
	if !f.Up.IsZero() {
		f.Uptime, f.Up = max(f.Uptime, now.Sub(f.Up)), time.Time{}
	}
	return f
}

// proof is how long the tasks have to run: clearly longer than between two failures.
func (f Instability) proof() time.Duration {
	uptime := f.Uptime
	switch {
	case ofProcess(f.Cause) && f.Count < lossesInLoop:
		return 0
	case f.verdict().ID == failure.KafkaUnreachable:
		uptime = max(uptime, kafkaWaits)
	}
	return min(max(uptime*3/2, steadyAfter), relatedFor)
}

// up is f while all tasks run. every is the interval of checkpoints: a job that takes them often has to complete one.
func (f Instability) up(j flink.JobObserved, every time.Duration, now time.Time) Instability {
	if f.Up.IsZero() {
		f.Up, f.Saved = now, j.Completed
	}
	ran, proof := now.Sub(f.Up), f.proof()
	saved := j.Completed != f.Saved && j.Completed > 0 || every <= 0 || every > waitingLong
	switch {
	case f.Steady && (ran > relatedFor || ofProcess(f.Cause) && ran > calmFor):
		return Instability{Reported: f.Reported}
	case f.Steady, proof == 0, ran >= proof && saved:
		f.Steady, f.Stalled = true, false
	case ran > proof+waitingLong:
		f.Stalled = true
	}
	return f
}

// reason is that of the condition Stalled.
func (f Instability) reason() string {
	switch v := f.verdict(); {
	case v.Away() && !v.OfMachine():
		return "Unreachable"
	case f.Count > 1:
		return "CrashLoop"
	}
	return string(TasksNotRunning)
}

// noteInstability counts the failures of the current run's job, and sees when it has recovered.
func (p *ledger) noteInstability(c *RunRecord, j *flink.JobObserved) {
	f := &p.m.Instability
	runs := j != nil && j.AllRunning() && c.End == nil
	if j != nil && j.Cause != nil && !j.Cause.IsFence() && !j.Cause.IsSaved() && !j.Cause.At.IsZero() && !j.Cause.At.Equal(f.Reported) {
		if f.Reported = j.Cause.At; !runs || p.now.Sub(j.Cause.At) < relatedFor {
			p.failed(*j.Cause)
		}
	}
	*f = f.withEviction(p.look(c).TaskManagers).withFatalTask(p.look(c))
	if runs && p.withoutBroker(c) {
		if runs = false; !f.lasts() || f.verdict().ID != failure.KafkaUnreachable {
			p.failed(flink.Cause{Message: failure.NoBroker, Task: j.WithoutBroker, By: flink.ByJob})
		}
	}
	switch {
	case f.Count == 0:
	case runs:
		*f = f.up(*j, c.Progress.Every, p.now)
	case j != nil || !live(c) || c.Phase != PhaseProven: // a JobManager that is silent says nothing about its tasks
		*f = f.down(p.now)
		f.Stalled = f.Stalled || f.lasts() && p.now.Sub(f.Since) > waitingLong && (f.proof() > 0 || p.now.Sub(f.Last) > waitingLong)
	}
}

// withoutBroker reports whether Kafka does not answer a source of a run. Its first tries to connect say too little.
func (p *facts) withoutBroker(c *RunRecord) bool {
	j := p.look(c).REST.Job
	return j != nil && j.WithoutBroker != "" && p.now.Sub(c.RunningAt) >= steadyAfter
}

func (p *ledger) failed(c flink.Cause) { p.m.Instability = p.m.Instability.with(c, p.now) }

// forgetInstability has a run begin without the failures of the last one, unless it is the same job once more.
func (p *ledger) forgetInstability(r *RunRecord) {
	if c := p.m.Current; c == nil || c.Generation != r.Generation || c.Restart != r.Restart || p.returns() {
		p.m.Instability = Instability{}
	}
}

// tellUnstable says that the tasks run again, and that this proves nothing yet.
func tellUnstable(p *pass, c *RunRecord) *Plan {
	f := p.m.Instability
	if !f.lasts() {
		return nil
	}
	if p.withoutBroker(c) {
		return p.wait(Unstable, flink.Failing, p.rhythm(), runsWithoutBroker, c.Run, p.remedy(f.Cause))
	}
	return p.wait(Unstable, flink.Failing, time.Second, runsAgain, c.Run, times(f.Count), clock(f.Since), age(f.proof()))
}

// tellInstability keeps state, conditions and cause the same through all phases of a crash loop.
func (p *facts) tellInstability(st flink.JobState, msg string, s said) (flink.JobState, string, said) {
	f, c := p.m.Instability, p.m.Current
	if !f.lasts() || c == nil {
		return st, msg, s
	}
	edited := p.outdated(c) && (c.Generation != p.order.Generation || c.Restart != p.order.Restart) // that may be the cure
	stalled := f.Stalled && !edited
	switch st {
	case flink.Running, flink.Failing:
		st, s.ready = flink.Failing, false
	case flink.Starting, flink.Upgrading:
		if !stalled {
			return st, msg, s
		}
		st = flink.Failing
	case flink.Failed, flink.Pending:
	default:
		return st, msg, s
	}
	if st == flink.Failing && !strings.Contains(msg, strings.TrimSuffix(bounded(f.Cause.String()), "…")) {
		lead := lastFailure
		if strings.Contains(msg, lastFailure) {
			lead = earlierFailure
		}
		msg = strings.TrimSuffix(msg, ".") + lead + p.remedy(f.Cause)
	}
	if stalled {
		s.stalled = or(s.stalled, f.reason())
	} else {
		s.requeue = min(s.requeue, slow) // so that Stalled is not late
	}
	return st, msg, s
}
