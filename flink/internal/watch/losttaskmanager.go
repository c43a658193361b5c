package watch

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// sameLoss is how far apart Flink and Kubernetes may report the loss of one TaskManager.
const sameLoss = time.Minute

// withEviction names the eviction for disk that a lost TaskManager was: Flink only sees that it is gone.
func (f Instability) withEviction(taskManagers []flink.Process) Instability {
	if f.Count == 0 || !OfProcess(f.Cause) {
		return f
	}
	for _, t := range slices.Backward(taskManagers) {
		cause := flink.Cause{Message: t.Reason, At: t.EndedAt}
		endedThen := !t.EndedAt.IsZero() && f.Last.Sub(t.EndedAt).Abs() <= sameLoss
		if endedThen && failure.ClassifyCause(&cause, failure.AtRunning).OfEviction() {
			f.Cause = cause
			break
		}
	}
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
