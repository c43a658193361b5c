package watch

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// StalledAfter is for how long a trouble may last until the job is called stalled.
const StalledAfter = time.Minute

const (
	steadyAfter   = 30 * time.Second // tasks run at least this long after a failure until the job is ready
	relatedFor    = 3 * time.Minute  // a failure after a longer uptime is a first one again
	kafkaWaits    = time.Minute      // a Kafka client without a broker throws after this long; its task is RUNNING meanwhile
	lossesInLoop  = 3                // lost TaskManagers in a row that are no accident
	lossCountsFor = time.Minute      // a lost TaskManager is forgotten once the tasks have run for so long
)

// Instability is what is remembered of a job's recent failures, across its runs. Tasks run between two failures too, so that
// alone does not make a job ready.
type Instability struct {
	Count    int           // failures, each soon after the one before
	Since    time.Time     // of the first
	Last     time.Time     // when the newest was seen
	Reported time.Time     // the same by Flink's clock, to count it once
	Cause    flink.Cause   // the newest; a lost TaskManager does not replace one of the job's own
	Up       time.Time     // since when all tasks run; zero while they do not
	Saved    int64         // checkpoints that were complete then
	Uptime   time.Duration // the longest between two of the failures
	Stalled  bool          // it has lasted longer than a minute
	Steady   bool          // the job has recovered from the newest
	Suspects Suspects
	OnlyLost bool // of the newest, no more is known than that a TaskManager is gone
}

// Look is one look at the current run of a job.
type Look struct {
	Seen      flink.RunObserved
	IsProven  bool          // all its tasks have run, from the intended snapshot
	HasEnded  bool          // its end is recorded
	RunningAt time.Time     // when all its tasks were first seen to run
	Every     time.Duration // see Progress
	MayRest   bool          // its checkpoints
}

// After is f after a look. It counts the failures of the job, and sees when the job has recovered.
func (f Instability) After(look Look, now time.Time) Instability {
	j := look.Seen.REST.Job
	runs := j != nil && j.AllRunning() && !look.HasEnded
	if j != nil && j.Cause != nil && !j.Cause.IsFence() && !j.Cause.IsSaved() && !j.Cause.At.IsZero() && !j.Cause.At.Equal(f.Reported) {
		f.Reported = j.Cause.At
		if !runs || now.Sub(j.Cause.At) < relatedFor {
			f = f.With(*j.Cause, now)
		}
	}
	f = f.withEviction(look.Seen.TaskManagers).withFatalTask(look.Seen)
	if runs && LacksBroker(j, look.RunningAt, now) {
		runs = false
		if !f.Lasts() || f.verdict().ID != failure.KafkaUnreachable {
			f = f.With(flink.Cause{Message: failure.NoBroker, Task: j.WithoutBroker, By: flink.ByJob}, now)
		}
	}
	switch {
	case f.Count == 0:
	case runs:
		f = f.up(*j, look, now)
	case j != nil || look.HasEnded || !look.IsProven: // a JobManager that is silent says nothing about its tasks
		f = f.down(now)
		f.Stalled = f.Stalled || f.Lasts() && now.Sub(f.Since) > StalledAfter && (f.Proof() > 0 || now.Sub(f.Last) > StalledAfter)
	}
	return f
}

// LacksBroker reports whether Kafka does not answer a source of a job. Its first tries to connect say too little.
func LacksBroker(j *flink.JobObserved, runningAt, now time.Time) bool {
	return j != nil && j.WithoutBroker != "" && now.Sub(runningAt) >= steadyAfter
}

// Lasts reports whether the job has failed, and has not recovered from that yet.
func (f Instability) Lasts() bool { return f.Count > 0 && !f.Steady }

func (f Instability) verdict() failure.Verdict {
	return failure.ClassifyCause(&f.Cause, failure.AtRunning)
}

// OfProcess reports whether a cause only says that a TaskManager is gone.
func OfProcess(c flink.Cause) bool {
	id := failure.ClassifyCause(&c, failure.AtRunning).ID
	return strings.HasPrefix(id, "taskmanager-") || id == "no-slots"
}

// Located is a cause with the task that was known when it was new: during a restart Flink lists no vertices.
func (f Instability) Located(c flink.Cause) flink.Cause {
	if c.Class == f.Cause.Class && (c.Task == "" || c.At.Equal(f.Cause.At)) {
		c.Task = cmp.Or(f.Cause.Task, c.Task)
	}
	return c
}

// With is f after one more failure.
func (f Instability) With(c flink.Cause, now time.Time) Instability {
	same := c.Class == f.Cause.Class || OfProcess(c) && OfProcess(f.Cause)
	if f.Count == 0 || f.Steady && !same {
		f = Instability{Since: now, Reported: f.Reported, Cause: c}
	}
	if !OfProcess(c) || OfProcess(f.Cause) {
		f.Cause = f.Located(c)
	}
	if f.Steady || !same && !c.Record.IsProven() {
		f.Suspects = Suspects{}
	}
	f.Suspects = f.Suspects.after(c.Record)
	f.OnlyLost = OfProcess(c)
	f = f.down(now)
	f.Count, f.Last, f.Steady = f.Count+1, now, false
	f.Stalled = f.Stalled || f.Proof() > 0 && now.Sub(f.Since) > StalledAfter || f.verdict().ID == failure.KafkaUnreachable
	return f
}

// down is f once not all tasks run.
func (f Instability) down(now time.Time) Instability {
	if !f.Up.IsZero() {
		f.Uptime, f.Up = max(f.Uptime, now.Sub(f.Up)), time.Time{}
	}
	return f
}

// Proof is how long the tasks have to run: clearly longer than between two failures.
func (f Instability) Proof() time.Duration {
	uptime := f.Uptime
	switch {
	case OfProcess(f.Cause) && f.Count < lossesInLoop:
		return 0
	case f.verdict().ID == failure.KafkaUnreachable:
		uptime = max(uptime, kafkaWaits)
	}
	return min(max(uptime*3/2, steadyAfter), relatedFor)
}

// up is f while all tasks run. A job that takes checkpoints often has to complete one. They can rest before the agent first looks.
func (f Instability) up(j flink.JobObserved, look Look, now time.Time) Instability {
	if f.Up.IsZero() {
		f.Up, f.Saved = now, j.Completed
	}
	ran, proof := now.Sub(f.Up), f.Proof()
	savedBeforeRest := look.MayRest && j.Completed > 0 && j.Latest.CompletedAt.After(f.Reported) && j.CheckpointFailure == ""
	saved := j.Completed != f.Saved && j.Completed > 0 || savedBeforeRest || look.Every <= 0 || look.Every > StalledAfter
	switch {
	case f.Steady && (ran > relatedFor || OfProcess(f.Cause) && ran > lossCountsFor):
		return Instability{Reported: f.Reported}
	case f.Steady, proof == 0, ran >= proof && saved:
		f.Steady, f.Stalled = true, false
	case ran > proof+StalledAfter:
		f.Stalled = true
	}
	return f
}

// Reason is that of the condition Stalled.
func (f Instability) Reason() string {
	switch v := f.verdict(); {
	case v.Away() && !v.OfMachine():
		return "Unreachable"
	case f.Count > 1:
		return "CrashLoop"
	}
	return "TasksNotRunning"
}

const stoppedByHealing = "the healing rule %s has stopped it: %s"

// ExplainStop explains why healing stops the job.
func (f Instability) ExplainStop(h flink.Hopeless) flink.Explanation {
	e := explain.Naming(h.Why)
	if h.Advice == "" {
		return e
	}
	e.Why = fmt.Sprintf(stoppedByHealing, h.Rule, h.Advice)
	e.Quote.Text = h.Said
	if f.Count > 0 && !OfProcess(f.Cause) {
		e.Quote = failure.QuoteOf(f.Cause, failure.AtRunning)
	}
	return e
}
