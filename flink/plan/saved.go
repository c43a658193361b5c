package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// mayHaveSaved reports whether a stop may have committed its savepoint. That savepoint is on no record of checkpoints, and the
// job can end in any way after it. To start from the checkpoint before would write rows twice, so only the savepoint itself, or
// a look into the directory of the stop, tells what such a run left.
func (c *RunRecord) mayHaveSaved() bool { return c.StopDir != "" }

// stopFailed records that Flink gave a stop up. A job with a fence never runs again after the savepoint of a stop, so the
// directory counts until the job is seen to run. One without a fence goes back to its checkpoint, which spoils the savepoint.
func (p *ledger) stopFailed(c *RunRecord) {
	c.StopTrigger, c.StopSince = "", time.Time{}
	if p.m.Fencing.Fence.On {
		c.StopFailed = p.now
	} else {
		c.StopDir = ""
	}
}

// noteRunsOn forgets a stop that failed once the job runs, by an answer that cannot be from before.
func (p *ledger) noteRunsOn(c *RunRecord, j flink.JobObserved) {
	if !c.StopFailed.IsZero() && j.AllRunning() && p.seen.At.Sub(c.StopFailed) >= config.AnswersFor {
		c.StopDir, c.StopFailed = "", time.Time{}
	}
}

// restsSuspended reports whether no run may come up after c, since the job is suspended. One does come up to look for the
// savepoint of the stop: a move waits for that.
func (p *facts) restsSuspended(c *RunRecord) bool {
	isInDoubt := c.mayHaveSaved() || c.End.Remote // A host has no other record of the checkpoints in a bucket.
	searches := isInDoubt && p.unreadHere(c) && !c.End.Searched && !p.fenced()
	return p.suspend() && !searches
}
