package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// namesStart reports whether a restart named the snapshot that the next run starts
// from, and no run has started from it yet: that counts more than anything on record.
// A restart that cannot be done names nothing.
func (p *facts) namesStart() bool {
	return p.order.RestartFrom != "" && p.m.StartedFrom != p.order.Restart && !p.refused()
}

// startNamed records that a run starts from the snapshot that the restart named.
// By the user's word that is the newest from now on.
func (p *ledger) startNamed(r *RunRecord) {
	// The named snapshot can be the job's own newest. If the restart waited on, the next edit would take the job back to it.
	if p.refused() && r.Intended != "" && flink.SamePath(r.Intended, p.namedPath()) {
		p.namedIsBehind()
	}
	if !p.namesStart() || r.Restart != p.order.Restart || !flink.SamePath(r.Intended, p.namedPath()) {
		return
	}
	// The state of an earlier term is no way back: the job has run in another cluster since.
	if c := p.m.Current; c != nil && c.End != nil && c.End.Listed && c.Run.Term == r.Run.Term {
		r.Instead, r.InsteadKnown = p.m.Snapshot, true
	}
	p.m.StartedFrom = p.order.Restart
	if r.Emptied = p.order.StartsEmpty(); r.Emptied {
		r.HadState = p.m.HadSnapshot
		p.m.Snapshot, p.m.HadSnapshot = flink.Snapshot{}, false // as if it never ran
		return
	}
	p.startedFrom(r.Intended)
}

// dropMissingNamed ends a restart that was refused for its missing or unusable snapshot, when an edit follows and the job knows its own
// state. Otherwise that edit and all later ones would be refused for the same snapshot.
func (p *ledger) dropMissingNamed() {
	c, f, k := p.m.Current, p.m.Refused, p.seen.SnapshotCheck
	missing := p.namesStart() && (k != nil && flink.SamePath(k.Path, p.order.RestartFrom) && k.Err == "" && !k.Exists || p.forbidsNamed())
	knowsState := c != nil && c.Run.Term == p.order.Term && (c.End == nil || c.End.Listed && !p.m.Snapshot.IsZero())
	if f == nil || f.Restart != p.order.Restart {
		return
	}
	unusable := p.namesStart() && (f.Reason == snapshotDamaged || f.Reason == formatRefused)
	if knowsState && (missing || unusable) {
		p.namedIsBehind()
	}
}

// namedPath is where the restart has its run start from; empty: from nothing.
func (p *facts) namedPath() string {
	if p.order.StartsEmpty() {
		return ""
	}
	return flink.NormalizePath(p.order.RestartFrom)
}

// namedWords says where the restart has its run start from.
func (p *facts) namedWords() string {
	if p.order.StartsEmpty() {
		return "without state"
	}
	return "from " + brief(flink.NormalizePath(p.order.RestartFrom))
}

// askedBy says who named the start, if that is known to be a restart. A move or a failover names the first start of its term too.
func (p *facts) askedBy() string {
	c := p.m.Current
	restarted := c != nil && c.Run.Term == p.order.Term && c.Restart != p.order.Restart
	if p.arrived() && !restarted {
		return ""
	}
	return asRestartAsks
}

// arrived reports whether the job may have run before its term here.
func (p *facts) arrived() bool { return p.order.Term > 1 }

// emptied reports whether the last run started empty because a restart asked for it, and left nothing: the next one
// starts empty too, whatever the spec names for a first start.
func (p *facts) emptied() bool {
	c := p.m.Current
	return c != nil && c.Emptied && p.m.Snapshot.IsZero() && !p.m.HadSnapshot
}

// takeBackNamed forgets that a run was to start from the snapshot that a restart
// named, since its job was never handed in: if that restart still counts last, the
// next run starts from there, else from the job's own newest.
func (p *ledger) takeBackNamed(r *RunRecord) {
	if r.Phase == PhaseSubmitted || !flink.SamePath(p.m.Snapshot.Path, r.Intended) {
		return
	}
	if !r.InsteadKnown { // then nobody knows the newest any more, but that there was one
		if r.HadState {
			p.m.HadSnapshot, p.m.StartedFrom = true, 0
		}
		return
	}
	p.m.Snapshot, p.m.StartedFrom = r.Instead, 0
	p.m.HadSnapshot = p.m.HadSnapshot || !r.Instead.IsZero()
}

// backToOwn takes back the job's own newest snapshot after a start from one that a
// restart named came to nothing, and says so.
func (p *ledger) backToOwn(c *RunRecord) flink.Explanation {
	if c.Instead.IsZero() || !c.RunningAt.IsZero() || c.Newest > 0 || !flink.SamePath(p.m.Snapshot.Path, c.Intended) {
		return flink.Explanation{}
	}
	p.m.Snapshot, p.m.HadSnapshot = c.Instead, true
	return ownWords(restartFromOwn, kindOfSnapshot(c.Instead.Path))
}

// toNamed says, of a run that is stopped, what its savepoint is for when a restart named another snapshot.
func (p *facts) toNamed() string {
	if !p.namesStart() {
		return ""
	}
	stays := ""
	if p.saves() {
		stays = savepointStays
	}
	return fmt.Sprintf(nextStartsNamed, p.namedWords()+p.askedBy(), stays)
}

// findSnapshot asks whether a snapshot that somebody named exists, before anything that runs is touched. A place that cannot be
// looked at from here is left to Flink. nil: it is there. again: it is not, and the order is refused.
func (p *pass) findSnapshot(path, named string, st flink.JobState) *Plan {
	switch k, forbidden := p.seen.SnapshotCheck, p.seen.ForbidsPath(named, path); {
	case flink.SamePath(path, p.order.RestartFrom) && p.order.StartsEmpty():
	case forbidden != "": // for this cluster it does not exist
		p.refuse(nil, "SnapshotMissing", ownWords("%s", forbidden))
		return again
	case k == nil || !flink.SamePath(k.Path, path):
		return p.wait(CheckingSnapshot, st, quick, findingSnapshot, named, path)
	case k.Err == "" && !k.Exists:
		missing := ownWords(noSnapshotThere, named, path)
		if flink.SamePath(path, p.order.RestartFrom) && p.m.Current == nil { // it came with a move: the job has no state of its own here
			missing = advisingAnySnapshot(missing)
		}
		p.refuse(nil, "SnapshotMissing", missing)
		return again
	}
	return nil
}

// askPerson leaves it to a person where to start from, since that is not to be known for certain here.
func (p *pass) askPerson(c *RunRecord, sit Situation, why flink.Explanation) *Plan {
	p.dropNext()
	seen, about := lastSeenIs+p.m.Snapshot.Path, advising(followedBy(why, ownWords(findNewer)), flink.RemedyRestartFromPath)
	if p.m.Snapshot.IsZero() {
		seen, about = noneSeen, advising(about, flink.RemedyRestartEmpty)
	}
	if e := p.m.Earlier; !e.IsZero() && failure.ClassifyCause(c.End.Cause, failure.AtRestore).OfSnapshot() {
		seen += mayBeDamaged + e.Path
	}
	if c.StopDir != "" {
		seen += wasBeingSaved + c.StopDir
	}
	about.Quote = flink.Quote{Text: joinWords(why.Quote.Text, "; ", seen) + p.notNamed()}
	return p.say(sit, flink.Failed, fmt.Sprintf(needsPerson, c.Run, p.why(c), why.Detail, seen, findNewer, p.notNamed()),
		said{stalled: string(sit), requeue: slow, about: about})
}

// notNamed says why the snapshot that a restart named is not started from.
func (p *facts) notNamed() string {
	if !p.refused() || p.order.RestartFrom == "" || p.m.StartedFrom == p.order.Restart {
		return ""
	}
	return notStarted + p.m.Refused.explained(p.order).Detail
}
