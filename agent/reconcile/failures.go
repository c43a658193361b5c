package reconcile

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/failures"
)

// ownRuns are the runs whose failures are the job's. A run that only checks a spec, or stands by for another cluster, is not.
func ownRuns(o flink.Order, m plan.Memory) []failures.Run {
	if m.Current == nil {
		return nil
	}
	var runs []failures.Run
	for _, r := range []*plan.RunRecord{m.Current, m.Next} {
		if r != nil && r.Generation <= o.Generation {
			runs = append(runs, failures.Run{Run: r.Run, Generation: r.Generation, Ended: r.End != nil})
		}
	}
	return runs
}

func failureLogOf(m plan.Memory) flink.FailureLog {
	if m.FailureLog == nil {
		return flink.FailureLog{}
	}
	return *m.FailureLog
}

// countObservedFailures gives the log to record after an observation.
func (j *job) countObservedFailures(o flink.Order, m plan.Memory, seen flink.Observed) *flink.FailureLog {
	return j.keepStacks(failures.CountObserved(failureLogOf(m), ownRuns(o, m), seen))
}

// countFailedStart gives the log to record after an action.
func (j *job) countFailedStart(o flink.Order, p plan.Plan, out plan.Outcome) *flink.FailureLog {
	var started flink.Run
	switch a := p.Action.(type) {
	case plan.Preflight:
		started = a.Run
	case plan.Submit:
		started = a.Run
	}
	for _, run := range ownRuns(o, p.Memory) {
		if cause := thrownIn(out); cause != nil && run.Run == started {
			return j.keepStacks(failures.CountFailedStart(failureLogOf(p.Memory), run, *cause, time.Now()))
		}
	}
	return p.Memory.FailureLog
}

// thrownIn is the exception in an answer; nil: it has none. A change that is refused for the job's state is no failure.
func thrownIn(out plan.Outcome) *flink.Cause {
	switch r := out.Refusal; {
	case r == nil:
		return out.Thrown
	case r.Kind == flink.RefusedJar, r.Kind == flink.RefusedProgram && r.Change.ID == "":
		return &r.Cause
	}
	return nil
}

// keepStacks returns a log without its stack traces; nil for an empty one.
func (j *job) keepStacks(log flink.FailureLog) *flink.FailureLog {
	if len(log.Groups) == 0 && len(log.Counted) == 0 {
		return nil
	}
	log, j.stacks = failures.Split(log, j.stacks)
	return &log
}

func (r *Reconciler) reportFailures(j *job, m plan.Memory) {
	if log := failureLogOf(m); r.cfg.Failed != nil && len(log.Groups) > 0 {
		r.cfg.Failed(j.uid, j.stacks.Into(log))
	}
}
