package plan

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
	if f.Count == 0 || !ofProcess(f.Cause) {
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
