package heal

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// A checkpoint can complete between a restart and the record that the job fails at, so one alone is no progress. Where the
// position of the sources is not known, it counts once it saves so much work.
const (
	progressAfter = 10 * time.Second
	movedOnAfter  = 4 * time.Second // if the next failure has another text, which may name a later record
)

// noteProgress ends the count of a sign once the job has made progress after its newest failure, or was stopped.
func noteProgress(s flink.Sign, j *flink.JobObserved, now time.Time) flink.Sign {
	switch {
	case j == nil || s.Count == 0:
	case ended(j), saved(s, j) >= idleAfter, saved(s, j) >= progressAfter && !knowsPosition(s, j):
		s.Count = 0
	case j.AllRunning() && (s.Up.IsZero() || s.Up.Before(j.StartTime)):
		s.Up = now
	}
	if j != nil && j.BatchDone > s.Done { // a batch job takes no checkpoints
		s.Count, s.Done = 0, j.BatchDone
	}
	return s
}

// saved is how much work a checkpoint has saved since the newest failure of a sign.
func saved(s flink.Sign, j *flink.JobObserved) time.Duration {
	if j == nil || s.Up.IsZero() || s.Up.Before(j.StartTime) {
		return 0
	}
	return j.Latest.CompletedAt.Sub(s.Up)
}

// progressed reports whether the job has completed a checkpoint since then, or may have.
func progressed(run flink.RunObserved, since time.Time) bool {
	j := run.REST.Job
	return j == nil || j.Unread || j.CheckpointEvery < 0 || j.Latest.CompletedAt.After(since)
}
