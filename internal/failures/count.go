package failures

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Run is a run whose failures are those of the job.
type Run struct {
	Run        flink.Run
	Generation int32
	Ended      bool // its end is recorded, so its processes are meant to exit
}

// CountObserved is a log with the failures in an observation that it has not counted yet.
func CountObserved(log flink.FailureLog, runs []Run, seen flink.Observed) flink.FailureLog {
	before := log.Counted
	log.Counted = nil
	for _, run := range runs {
		c := runCounter{run: run, log: log, now: seen.At, counted: flink.CountedRun{Run: run.Run}}
		known := slices.IndexFunc(before, func(r flink.CountedRun) bool { return r.Run == run.Run })
		if known >= 0 {
			c.counted = before[known]
		}
		keep := known >= 0
		if i := slices.IndexFunc(seen.Runs, func(r flink.RunObserved) bool { return r.Run == run.Run }); i >= 0 {
			observed := seen.Runs[i]
			joinsSharedFlink := observed.Shared != nil && known < 0
			c.countProcessEnds(observed, joinsSharedFlink)
			c.countTaskFailure(observed.REST.Job)
			c.countMainFailure(observed.REST.Program)
			keep = keep || joinsSharedFlink || c.found
		}
		if log = c.log; keep {
			log.Counted = append(log.Counted, c.counted)
		}
	}
	return log
}

// CountFailedStart is a log with an exception that the check or the start of a run's program threw.
func CountFailedStart(log flink.FailureLog, run Run, cause flink.Cause, now time.Time) flink.FailureLog {
	c := runCounter{run: run, log: log, now: now}
	c.count(ofException(flink.InProgram, cause, failure.AtStart))
	return c.log
}

// runCounter adds the failures of one run to a log.
type runCounter struct {
	run     Run
	now     time.Time
	log     flink.FailureLog
	counted flink.CountedRun
	found   bool
}

func (c *runCounter) count(g flink.FailureGroup) {
	g.Run, g.Generation = c.run.Run, c.run.Generation
	c.log, c.found = withFailure(c.log, g, c.now), true
}

func (c *runCounter) countTaskFailure(job *flink.JobObserved) {
	if job == nil || !isFailure(job.Cause) || c.counted.FinalFailure {
		return
	}
	at := job.Cause.At.UTC().Round(0)
	c.counted.FinalFailure = job.State == flink.JobFailing && !at.IsZero() || job.State == flink.JobFailed
	isNew := !at.Equal(c.counted.LastFailure)
	if at.IsZero() { // the result of a failed job has no time
		isNew = job.State == flink.JobFailed
	}
	if !isNew {
		return
	}
	c.counted.LastFailure = at
	c.counted.TaskFailures++
	g := ofException(flink.InTask, *job.Cause, failure.AtRunning)
	g.AtLeast = job.Restarts > c.counted.TaskFailures
	c.counted.TaskFailures = max(c.counted.TaskFailures, job.Restarts)
	c.count(g)
}

// isFailure is false for the exceptions by which the fence ends a job.
func isFailure(cause *flink.Cause) bool { return cause != nil && !cause.IsFence() && !cause.IsSaved() }

func (c *runCounter) countMainFailure(program *flink.Main) {
	if program == nil || program.Main != flink.MainFailed {
		return
	}
	if isFailure(program.Cause) && !c.counted.MainFailure {
		c.counted.MainFailure = true
		c.count(ofException(flink.InProgram, *program.Cause, failure.AtStart))
	}
}

// countProcessEnds with onlyNote counts none: they are from before the job.
func (c *runCounter) countProcessEnds(observed flink.RunObserved, onlyNote bool) {
	if c.run.Ended {
		return
	}
	ends := map[string]int{}
	for i, p := range append(observed.JobManagers(), observed.TaskManagers...) {
		before := c.counted.ProcessEnds[p.ID]
		now := max(before, endsOf(p))
		if now > 0 {
			ends[p.ID] = now
		}
		if now == before || onlyNote {
			continue
		}
		g := ofProcess(p)
		if g.Count = int64(now - before); i > len(observed.Standbys) {
			g.Origin, g.ProcessID = flink.InTaskManager, p.ID
		}
		c.count(g)
	}
	if !maps.Equal(ends, c.counted.ProcessEnds) {
		c.counted.ProcessEnds = ends
	}
}

// endsOf is how often a process has ended. Kubernetes starts it again in place.
func endsOf(p flink.Process) int {
	if p.Ended || p.State == flink.ProcessExited {
		return p.Restarts + 1
	}
	return p.Restarts
}

func ofException(origin flink.FailureOrigin, cause flink.Cause, where failure.Where) flink.FailureGroup {
	return flink.FailureGroup{Origin: origin, Count: 1, Last: cause.At, Cause: failure.QuoteOf(cause, where), Stack: cause.Stack}
}

func ofProcess(p flink.Process) flink.FailureGroup {
	class := failure.ClassIn(p.Reason)
	cause := flink.Cause{Class: class, Message: p.Reason}
	if rest, ok := strings.CutPrefix(p.Reason, class+": "); ok || p.Reason == class {
		cause.Message = strings.TrimPrefix(rest, class)
	}
	g := flink.FailureGroup{Origin: flink.InJobManager, Cause: failure.QuoteOf(cause, failure.InLog)}
	if p.State == flink.ProcessExited {
		g.ExitCode = int32(min(max(p.ExitCode, 0), 255))
	}
	return g
}

// withFailure is a log with a failure in the group of its cause. A new cause replaces the one that failed longest ago.
func withFailure(log flink.FailureLog, g flink.FailureGroup, now time.Time) flink.FailureLog {
	now = now.UTC().Round(0)
	g = Bounded(g)
	g.Key, g.Last = keyOf(g), cmp.Or(g.Last, now).UTC().Round(0)
	g.ID, g.First = 1, g.Last
	others := make([]flink.FailureGroup, 0, len(log.Groups))
	for _, other := range log.Groups {
		g.ID = max(g.ID, other.ID+1)
		if other.Key != g.Key {
			others = append(others, other)
		}
	}
	if i := slices.IndexFunc(log.Groups, func(other flink.FailureGroup) bool { return other.Key == g.Key }); i >= 0 {
		g = joined(g, log.Groups[i])
	}
	log.Since = cmp.Or(log.Since, now)
	log.Groups = slices.Insert(others[:min(len(others), flink.MaxFailureGroups-1)], 0, g)
	return log
}
