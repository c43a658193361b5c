package explain

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

const (
	restartedLately = ". Flink restarted its tasks %s, the last time at %s"
	sharesWith      = ". It shares its Flink with "
	sharesAlone     = ". No other job shares its Flink yet"
	sharesNone      = ". It shares its Flink with no other job that has shareWith %s: %s"
	sharesApart     = ", but not with all that have shareWith %s: %s"
	scalesDown      = ". Unless its load rises, its parallelism goes down from %d to %d at about %s"
	inWindow        = " (when the window of its cluster opens)"
)

// Sharing says with how many jobs a run shares its Flink; empty: it has one to itself.
func Sharing(s *flink.Sharing, shareWith string) string {
	if s == nil {
		return ""
	}
	var with string
	switch n := len(s.Jobs); {
	case n == 0 && s.Apart == "":
		return sharesAlone
	case n == 0:
		return fmt.Sprintf(sharesNone, shareWith, s.Apart)
	case n == 1:
		with = sharesWith + "job " + s.Jobs[0]
	default:
		with = sharesWith + fmt.Sprintf("%d other jobs", n)
	}
	if s.Apart != "" {
		with += fmt.Sprintf(sharesApart, shareWith, s.Apart)
	}
	return with
}

// ScaleDown is a sentence to append that says when a job gets fewer tasks. opens is when the window of its cluster opens next.
func ScaleDown(down flink.ScaleDown, opens time.Time) string {
	at := When(down.At.Add(time.Minute - 1).Truncate(time.Minute))
	if !opens.Before(down.At) {
		at = When(opens) + inWindow
	}
	return fmt.Sprintf(scalesDown, down.From, down.To, at)
}

// WithRestarts adds to the explanation of a job that works why Flink has restarted its tasks. j must have a cause.
func WithRestarts(e flink.Explanation, j flink.JobObserved) flink.Explanation {
	e.Why += fmt.Sprintf(restartedLately, report.Times(int(j.Restarts)), Clock(j.Cause.At))
	e.Quote = failure.QuoteOf(*j.Cause, failure.AtRunning)
	return e
}
