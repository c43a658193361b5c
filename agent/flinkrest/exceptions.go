package flinkrest

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

const (
	// exceptionsPath bounds the exceptions that one look reads. Each older restart counts as a failure.
	exceptionsPath = "/exceptions?maxExceptions=8"
	// loopWithin is more than the longest pause between two restarts. A connector that asks again so soon is stuck.
	loopWithin = time.Minute
)

type exceptionsAnswer struct {
	Root    string `json:"root-exception"` // 1.20 only; the one place where it shows failures of a restore
	RootAt  int64  `json:"timestamp"`
	History struct {
		Entries   []exceptionAnswer `json:"entries"`
		Truncated bool              `json:"truncated"`
	} `json:"exceptionHistory"`
}

type exceptionAnswer struct {
	Name  string `json:"exceptionName"`
	Stack string `json:"stacktrace"`
	Task  string `json:"taskName"`
	At    int64  `json:"timestamp"`
}

// tell gives a job its newest failure, and leaves out the restarts that are not known to be failures.
func (a exceptionsAnswer) tell(job *flink.JobObserved, vertices verticesAnswer) {
	if job.State == flink.JobFailed {
		job.Cause = a.newest(vertices)
		return
	}
	failures := a.withoutIntended()
	excused := len(a.History.Entries) - len(failures.History.Entries)
	// Flink counts a restart at once, but tells its exception only when the tasks have ended.
	isLastUntold := job.State == flink.JobRestarting && !a.History.Truncated && len(a.History.Entries) < int(job.Restarts)
	if isLastUntold {
		excused++
	}
	job.Restarts = max(job.Restarts-int32(excused), 0)
	job.Cause = failures.newest(vertices)
}

// withoutIntended drops each exception by which a connector has asked for one restart after a restore.
func (a exceptionsAnswer) withoutIntended() exceptionsAnswer {
	oldestFirst := slices.SortedStableFunc(slices.Values(a.History.Entries), func(x, y exceptionAnswer) int { return cmp.Compare(x.At, y.At) })
	var failures exceptionsAnswer
	for i, e := range oldestFirst {
		repeats := i > 0 && failure.IsIntended(oldestFirst[i-1].Stack) && e.At-oldestFirst[i-1].At < loopWithin.Milliseconds()
		if repeats || !failure.IsIntended(e.Stack) {
			failures.History.Entries = append(failures.History.Entries, e)
		}
	}
	if len(failures.History.Entries) == len(oldestFirst) {
		return a
	}
	return failures
}

// newest is the newest exception, nil when there is none.
func (a exceptionsAnswer) newest(vertices verticesAnswer) *flink.Cause {
	if len(a.History.Entries) > 0 {
		e := slices.MaxFunc(a.History.Entries, func(x, y exceptionAnswer) int { return cmp.Compare(x.At, y.At) })
		c := cause(e.Name, e.Stack, cmp.Or(e.Task, vertices.suspect(e.Stack)))
		c.At = millis(e.At)
		return &c
	}
	if a.Root == "" {
		return nil
	}
	c := cause("", a.Root, "")
	c.At = millis(a.RootAt)
	return &c
}
