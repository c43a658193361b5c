package plan

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// An eviction is blocked if the replacements of its pods cannot start. The pods leave all the same, and the job stops then.

const (
	evictionBlocked = "EvictionBlocked" // the reason of the condition Stalled

	obstaclePassesWithin = 15 * time.Second // an admission webhook may be evicted by the same drain
)

// patienceOf is for how long an obstacle to new pods is taken for one that passes.
func patienceOf(seen flink.Eviction) time.Duration {
	return min(obstaclePassesWithin, seen.Deadline.Sub(seen.Since)/6)
}

// isBlocked reports whether only a person can save a handover. A pod that is admitted may still get a new node, so it has half of
// the grace.
func (e EvictionRecord) isBlocked(seen flink.Eviction, now time.Time) bool {
	switch {
	case e.Way != ByHandover, seen.Obstacle == "":
		return false
	case seen.Refused:
		return now.Sub(e.Since) >= patienceOf(seen)
	}
	isHalfOver := seen.Deadline.Sub(now) <= seen.Deadline.Sub(seen.Since)/2
	return isHalfOver && now.Sub(e.WaySince) >= patienceOf(seen)
}

// nextRunIsRefused reports whether the cluster keeps refusing the pods of the successor. Only a handover shows whether it refuses
// the replacements too.
func (p *facts) nextRunIsRefused(seen flink.Eviction) bool {
	n := p.m.Next
	if n == nil || n.Waiting.IsZero() || p.now.Sub(n.Waiting) < patienceOf(seen) {
		return false
	}
	return slices.ContainsFunc(watch.ProcessesOf(p.look(n)), watch.IsRefused)
}

// ofBlockedEviction explains when the job stops, and who can prevent it; zero: nothing is known against the eviction.
func (p *facts) ofBlockedEviction(c *RunRecord) flink.Explanation {
	seen := p.look(c).Eviction
	if seen == nil || !c.Eviction.Blocked {
		return flink.Explanation{}
	}
	return explain.OfBlockedEviction(c.Eviction.Node, *seen)
}

// tellBlockedEviction says that a job which works is going to stop.
func tellBlockedEviction(p *pass, c *RunRecord) *Plan {
	if p.ofBlockedEviction(c).Why == "" {
		return nil
	}
	return p.sayEvicted(c, said{requeue: time.Second})
}
