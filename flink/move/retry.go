package move

import (
	"cmp"
	"time"
)

// StartsFrom is the snapshot that the target starts the job from.
func (m Move) StartsFrom() string { return cmp.Or(m.Chosen, m.Snapshot) }

// Retry is a Rescue after a person has changed something. The target is asked at once, and its earlier answers do not count.
func (m Move) Retry(now time.Time) Move {
	m.Asked++
	m.TargetRestart++
	m.Unusable, m.UnusableWhy, m.Canceled = "", "", false
	return m.to(Preparing, Facts{Now: now}, "")
}

// Abort is the move ended at once, with nothing left to do for it.
func (m Move) Abort(now time.Time, why string) Move { return m.to(Failed, Facts{Now: now}, why) }
