package heal

import "time"

// Retry says how long a stopped job waits for its next run. Zero: until a person asks.
type Retry struct{ first, most time.Duration }

var (
	soon   = Retry{time.Minute, 30 * time.Minute}  // the cause lies outside the job
	rarely = Retry{5 * time.Minute, 6 * time.Hour} // it seems to lie in the job, but an outage can look like any exception
)

// At is when a job starts again that is stopped now, for the n-th time in a row; zero: not by itself.
func (r Retry) At(now time.Time, n int) time.Time {
	if r == (Retry{}) {
		return time.Time{}
	}
	wait := r.first
	for ; n > 1 && wait < r.most; n-- {
		wait *= 2
	}
	return now.Add(min(wait, r.most))
}

// lasting reports whether what a rule does stays until somebody undoes it.
func (r rule) lasting() bool { return r.acts() && r.retry == Retry{} }
