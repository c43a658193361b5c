package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
)

// readStorage has the next run come up before it is known where that starts from: only its JobManager can look into the state
// storage for what the dead run left.
func readStorage(p *pass, c *RunRecord) *Plan {
	if !p.unreadHere(c) || c.End.Searched || p.restsSuspended(c) || p.refused() && !p.goesOn() {
		return nil
	}
	if p.m.Next == nil {
		if pl := backOff(p, c); pl != nil {
			return pl
		}
		if pl := endLeftoversFirst(p, c); pl != nil {
			return pl
		}
		if pl := p.room(p.wanted().Spec.MemoryBytes()); pl != nil {
			return pl
		}
		p.bringBeside(p.newRun())
	}
	n := p.m.Next
	if n.Denied != nil && n.Denied.Kind == flink.RefusedNoRoom {
		p.waitForRoom()
		p.dropNext()
		return backOff(p, c)
	}
	if c.End.Remote {
		if pl := awaitRemote(p, c, n); pl != nil {
			return pl
		}
	} else if n.Denied != nil || p.now.Sub(n.PhaseSince) > p.warmFor(n) {
		p.searched(c)
		return nil
	}
	if pl := warm(p, n); pl != nil {
		return pl
	}
	return p.wait(ReadingSnapshots, p.endState(), quick, readsStorage, c.Run, p.why(c), n.Run)
}

// dropOutdatedReader gives up a run that came up to read the state storage, if the failure has since ruled out its version.
func dropOutdatedReader(p *pass, _ *RunRecord) *Plan {
	if n := p.m.Next; n != nil && p.outdatedNext(n) {
		p.dropNext()
	}
	return nil
}

// unreadHere reports whether a dead run may have left a newer snapshot than is known, which this agent cannot read.
func (p *facts) unreadHere(c *RunRecord) bool {
	n := p.seen.Newest
	if !p.m.storedAfar(c) || c.End.Listed || p.fresh() || p.namesStart() || n == nil || n.Run != c.Run || p.now.Sub(c.End.GoneAt) < readAfter {
		return false
	}
	return c.HAFault == faultData || c.HAFault == faultUnseen || c.HAFault == "" && (n.Err != "" || c.End.Kind == EndStopped)
}

// searched records that the state storage did not tell for certain what a dead run left: a person has to say.
func (p *ledger) searched(c *RunRecord) { c.End.Searched = true }

// noteStored takes what the state storage has of a dead run. If that is less than was seen, or the job may have ended by
// itself, whereby Flink deletes its checkpoints, it is nothing to start from.
func (p *ledger) noteStored(c *RunRecord, found flink.Snapshot) {
	none := found.IsZero() && (c.HAFault == faultUnseen || !c.Checkpoint.IsZero())
	if none || lost(c, found) || c.HAFault == faultRestored || c.End.Kind == EndStopped && found.Kind != flink.KindSavepoint {
		p.searched(c)
		return
	}
	c.End.Listed = true
	if !found.IsZero() {
		c.End.Snapshot = found
		p.takeNewest(found)
	}
}
