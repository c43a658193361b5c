package watch

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/speed"
)

const (
	noCheckpointSince = "The job runs, but no checkpoint has completed since %s. %s"
	noCheckpointsWhy  = "no checkpoint has completed since %s. "
	noCheckpointsWays = "A restart would repeat all work since then. Check the state storage and the logs of the TaskManagers"
)

// Progress is what is remembered of the checkpoints of a job, to see when they no longer complete. A run that follows
// another one unasked continues it.
type Progress struct {
	Every     time.Duration // a checkpoint is due so often; 0: not known yet; negative: that cannot be said
	Timeout   time.Duration // and may take so long
	Since     time.Time     // when the newest was completed, or since when the job runs without any
	Ran       time.Duration // how long all tasks ran since then, until RunsSince
	RunsSince time.Time     // zero while not all tasks run
	Life      time.Time     // see Life.Start; what follows is about this life of the job
	Began     time.Time     // when all its tasks ran first
	Completed int64
}

// OnlyCompletedMore reports whether a job has completed further checkpoints in the same life, and all its tasks still run.
func (g Progress) OnlyCompletedMore(old Progress) bool {
	isSameLife := g.Life.Equal(old.Life) && g.Began.Equal(old.Began) && g.Every == old.Every && g.Timeout == old.Timeout
	return isSameLife && g.Completed > old.Completed && g.Ran == 0 && !g.RunsSince.IsZero() && !old.RunsSince.IsZero()
}

// missed is how many checkpoints in a row may be missing, besides the time that one may take.
const missed = 3

// Note takes how many checkpoints a run's job completed. j is nil while its JobManager does not tell of it. They count only once
// the run is proven.
func (g *Progress) Note(j *flink.JobObserved, configuration map[string]string, isProven bool, now time.Time) {
	if runs := j != nil && j.AllRunning(); !runs && !g.RunsSince.IsZero() {
		g.Ran, g.RunsSince = g.Ran+now.Sub(g.RunsSince), time.Time{}
	}
	if j == nil {
		return
	}
	if j.CheckpointEvery != 0 {
		g.Every, g.Timeout = j.CheckpointEvery, j.CheckpointTimeout
		if configuration["execution.checkpointing.interval-during-backlog"] != "" {
			g.Every = -1 // the job itself may pause them for long
		}
	}
	if j.Unread || !isProven {
		return
	}
	if !j.StartTime.Equal(g.Life) {
		g.Life, g.Began, g.Completed, g.RunsSince = j.StartTime, time.Time{}, 0, time.Time{}
	}
	if done := j.Completed != g.Completed && j.Completed > 0; done || g.Since.IsZero() {
		g.Since, g.Ran, g.RunsSince = now, 0, time.Time{}
	}
	g.Completed = j.Completed
	if j.AllRunning() && g.RunsSince.IsZero() {
		g.RunsSince = now
		if g.Began.IsZero() {
			g.Began = now
		}
	}
}

// Overdue says since when a job that runs has completed no checkpoint although several were due; empty: all is well, or
// it was restored just now.
func (g Progress) Overdue(j flink.JobObserved, mayRest bool, now time.Time) string {
	due := missed * g.Every
	if mayRest && j.CheckpointFailure == "" {
		due += speed.LongestRest
	}
	if g.Every <= 0 || g.RunsSince.IsZero() || now.Sub(g.Began) <= due || g.Ran+now.Sub(g.RunsSince) <= due+g.Timeout {
		return ""
	}
	why := ""
	if j.CheckpointFailure != "" {
		why = "Flink says: " + strings.TrimSuffix(explain.Bounded(j.CheckpointFailure), ".") + ". "
	}
	return fmt.Sprintf(noCheckpointSince, explain.When(g.Since), why) + noCheckpointsWays
}

// ExplainOverdue explains a job whose checkpoints are overdue.
func (g Progress) ExplainOverdue(j flink.JobObserved) flink.Explanation {
	e := explain.Quoting(explain.Bounded(j.CheckpointFailure), failure.AtRunning)
	e.Why = fmt.Sprintf(noCheckpointsWhy, explain.When(g.Since)) + noCheckpointsWays
	return e
}
