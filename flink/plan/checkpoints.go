package plan

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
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

// onlyCompletedMore reports whether a job has completed further checkpoints in the same life, and all its tasks still run.
func (g Progress) onlyCompletedMore(old Progress) bool {
	isSameLife := g.Life.Equal(old.Life) && g.Began.Equal(old.Began) && g.Every == old.Every && g.Timeout == old.Timeout
	return isSameLife && g.Completed > old.Completed && g.Ran == 0 && !g.RunsSince.IsZero() && !old.RunsSince.IsZero()
}

// missed is how many checkpoints in a row may be missing, besides the time that one may take.
const missed = 3

// noteProgress takes how many checkpoints a run's job completed. j is nil while its JobManager does not tell of it.
func (p *ledger) noteProgress(c *RunRecord, j *flink.JobObserved) {
	g := &c.Progress
	if runs := j != nil && j.AllRunning(); !runs && !g.RunsSince.IsZero() {
		g.Ran, g.RunsSince = g.Ran+p.now.Sub(g.RunsSince), time.Time{}
	}
	if j == nil {
		return
	}
	if j.CheckpointEvery != 0 {
		g.Every, g.Timeout = j.CheckpointEvery, j.CheckpointTimeout
		if c.Spec.FlinkConfiguration["execution.checkpointing.interval-during-backlog"] != "" {
			g.Every = -1 // the job itself may pause them for long
		}
	}
	if j.Unread || c.Phase != PhaseProven {
		return
	}
	if !j.StartTime.Equal(g.Life) {
		g.Life, g.Began, g.Completed, g.RunsSince = j.StartTime, time.Time{}, 0, time.Time{}
	}
	if done := j.Completed != g.Completed && j.Completed > 0; done || g.Since.IsZero() {
		g.Since, g.Ran, g.RunsSince = p.now, 0, time.Time{}
	}
	g.Completed = j.Completed
	if j.AllRunning() && g.RunsSince.IsZero() {
		g.RunsSince = p.now
		if g.Began.IsZero() {
			g.Began = p.now
		}
	}
}

// noCheckpoints says since when a job that runs has completed no checkpoint although several were due; empty: all is well, or
// it was restored just now.
func (p *facts) noCheckpoints(c *RunRecord, j flink.JobObserved) string {
	g := c.Progress
	due := missed * g.Every
	if g.Every <= 0 || g.RunsSince.IsZero() || p.now.Sub(g.Began) <= due || g.Ran+p.now.Sub(g.RunsSince) <= due+g.Timeout {
		return ""
	}
	why := ""
	if j.CheckpointFailure != "" {
		why = "Flink says: " + strings.TrimSuffix(bounded(j.CheckpointFailure), ".") + ". "
	}
	return fmt.Sprintf(noCheckpointSince,
		when(g.Since), why) + noCheckpointsWays
}
