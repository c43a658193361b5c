package explain

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

const (
	crashedTimes  = "ended %s in %s without recovering the job"
	exitedWith    = "ended with exit code %d"
	exitedUnknown = "ended, and its exit code is not known"
)

// Exit says how a process ended.
func Exit(p flink.Process) string {
	msg := fmt.Sprintf(exitedWith, p.ExitCode)
	if p.ExitCode < 0 {
		msg = exitedUnknown
	}
	if p.Reason != "" {
		msg += ": " + WithLack(p.Reason, p.Reason)
	}
	return msg
}

// WithLack puts before a failure what the machine lacks, if the failure says that it lacks something.
func WithLack(text, failed string) string {
	if v := failure.Classify([]failure.Link{{Message: failed}}, failure.InLog); v.OfMachine() {
		return v.Sentence + " (" + text + ")"
	}
	return text
}

// LastWords says how the TaskManager ended that a failure names: Flink itself
// knows only that it is not to be reached.
func LastWords(s flink.RunObserved, cause flink.Cause) string {
	for _, t := range s.TaskManagers {
		switch named := t.ID != "" && strings.Contains(cause.Message, t.ID+" "); {
		case named && t.State == flink.ProcessExited:
			return "; it " + Exit(t)
		case named && t.Restarts > 0 && t.Reason != "": // and was started again in place
			return "; it " + t.Reason
		}
	}
	return ""
}

// Crashes says how often a JobManager ended within some time, with its last words.
func Crashes(jm flink.Process, n int, within time.Duration) string {
	words := fmt.Sprintf(crashedTimes, report.Times(n), Age(within))
	if jm.Reason != "" {
		words += ": it " + WithLack(Bounded(jm.Reason), jm.Reason)
	}
	return words
}
