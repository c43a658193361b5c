package move

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

// found waits until the target can run a job whose cluster is lost, and has told what is in its state storage. A target that
// cannot is asked again: the job runs nowhere, and what stands against it may pass or be mended.
func (m Move) found(f Facts) Move {
	c, have := f.Target.Check, f.Target.Inventory
	told := c.ID == m.Request() && c.Done
	listed := slices.Contains(have.Copied, m.Request())
	switch {
	case m.Canceled:
		return m.to(Undoing, f, canceled)
	case told && c.Passed && m.Fences && !listed && !m.goesOnUnlisted(f):
		return m.waitForFence(f)
	case told && c.Passed && m.Chosen != "":
		if m.Chosen == m.Unusable {
			return m.askAgain(f, m.UnusableWhy)
		}
		m.Ready = true
		return m.to(Starting, f, "")
	case told && c.Passed && (listed || !f.Stateful):
		path, at, found := m.newest(have, f)
		if m.Final && !m.mayLeave(path) {
			path, at, found = m.Snapshot, m.SnapshotAt, true
		}
		if !found {
			return m.askAgain(f, "its storage does not have the job's newest snapshot "+m.Snapshot)
		}
		if path == m.Unusable && path != "" {
			return m.askAgain(f, m.UnusableWhy)
		}
		m.Snapshot, m.SnapshotAt, m.Ready, m.Final = path, at, true, m.fenced(f)
		return m.to(Starting, f, "")
	case told && c.Passed && m.Below == "":
		return m.askAgain(f, "the lost cluster never reported where it keeps the job's state")
	case told && !c.Passed:
		return m.askAgain(f, c.Explanation())
	case m.late(f, PrepareWithin):
		return m.askAgain(f, fmt.Sprintf("the other cluster was not ready within %s: %s", PrepareWithin, orNothing(f.Target.Message)))
	case told && have.Trouble != "":
		m.Why = have.Trouble
	}
	return m
}

// searchAgain has the target look for a newer snapshot, in a term of its own: a lost cluster without a fence deletes the old ones.
func (m Move) searchAgain(f Facts) Move {
	m.Unusable, m.UnusableWhy, m.Missing = m.StartsFrom(), f.Target.Message, snapshotMissing(f.Target)
	m.Spec = nil // the job has its spec for the target already
	m.Arrival = m.ArrivalTerm() + 1
	m.Asked++
	return m.to(Preparing, f, "")
}

// askAgain has the target told anew what it is asked for, after a while.
func (m Move) askAgain(f Facts, why string) Move {
	m.Why = why
	if m.late(f, AskAgainAfter) {
		m.Asked++
		m.Since = f.Now
	}
	return m
}

// newest is what a job continues from whose cluster is lost: the newest committed snapshot of its last term there. If it had none
// in that term yet, it is what the term began with. Not found: that is not in this storage, which is another one then.
func (m Move) newest(have flink.Inventory, f Facts) (path string, at time.Time, found bool) {
	if !f.Stateful {
		return "", time.Time{}, true
	}
	byTerm, sign := retain.Newest(have.Stored), m.Sign(f.Target)
	if last := slices.Max(append(slices.Collect(maps.Keys(byTerm)), 0)); m.Term < last && last < m.ArrivalTerm() {
		return byTerm[last].Path, byTerm[last].At, true // an earlier try of this failover has run
	}
	best, ok := byTerm[m.Term]
	switch {
	case sign.Origin != "" && best.Writer("").Run < sign.Run: // its last run has given up what the one before saved later
		return m.origin(sign), time.Time{}, true
	case ok:
		return best.Path, best.At, true
	}
	if best, ok := byTerm[m.EarlierTerm]; ok && m.EarlierTerm > 0 {
		return best.Path, best.At, true
	}
	ours := m.Below != "" && strings.HasPrefix(m.Snapshot, m.Below+"/")
	there := slices.ContainsFunc(have.Stored, func(s flink.Stored) bool { return strings.HasPrefix(m.Snapshot, m.Below+"/"+s.Name+"/") })
	unlisted := have.More > 0 && termOf(m.Snapshot) < m.Term // an old one that the term began with
	return m.Snapshot, m.SnapshotAt, !ours || there || unlisted
}
