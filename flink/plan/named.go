package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// namesStart reports whether an intent names the state of the next run. Not so while the run that was made for it may have saved.
func (p *facts) namesStart() bool {
	i, c := p.open().For(p.order.Spec).Naming(), p.m.Current
	isUnderWay := c != nil && c.Intents.Start == i.ID && (c.End == nil || !c.End.Listed)
	return i.IsOpen() && !isUnderWay
}

// namedPath is where that intent has its run start from; empty: from nothing.
func (p *facts) namedPath() string { return p.open().NamedPath() }

// namedWords says where the restart has its run start from.
func (p *facts) namedWords() string {
	if p.namedPath() == "" {
		return "without state"
	}
	return "from " + brief(p.namedPath())
}

// askedBy says who named the start, if that is known to be a restart.
func (p *facts) askedBy() string {
	if p.open().Naming().IsArrival() && p.broughtState() {
		return ""
	}
	return asRestartAsks
}

// arrived reports whether the job may have run before its term here.
func (p *facts) arrived() bool { return p.order.Term > 1 }

// broughtState reports whether the job came here by a move, a failover or an undelete, and so with the state of runs that are not known.
func (p *facts) broughtState() bool { return p.arrived() || history.IsUndeleted(p.m.History) }

// ownStateStays says which state a job still has whose run could not start by its restart; empty: that is not the case.
func (p *facts) ownStateStays(c *RunRecord) flink.Explanation {
	own := or(p.open().ArrivalPath(), p.m.Snapshot.Path)
	if own == "" || history.Find(p.m.History, c.Intents.Start).Kind != flink.IntentStartFrom {
		return flink.Explanation{}
	}
	return ownWords(restartFromOwn, kindOfSnapshot(own))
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

// findNamed is findSnapshot for the snapshot of an intent.
func (p *pass) findNamed(i flink.Intent, st flink.JobState) *Plan {
	if p.askedBy() == "" {
		return p.findSnapshot(i.From, "the job's state", st)
	}
	return p.findSnapshot(i.From, "restart --from", st)
}

// findSnapshot asks whether a snapshot that somebody named exists, before anything that runs is touched. A place that cannot be
// looked at from here is left to Flink. nil: it is there. again: it is not, and the order is refused.
func (p *pass) findSnapshot(path, named string, st flink.JobState) *Plan {
	switch k, forbidden := p.seen.SnapshotCheck, p.seen.ForbidsPath(named, path); {
	case flink.IsNothing(path) && p.namesStart():
	case forbidden != "": // for this cluster it does not exist
		p.refuse(nil, "SnapshotMissing", ownWords("%s", forbidden))
		return again
	case k == nil || !flink.SamePath(k.Path, path):
		return p.wait(CheckingSnapshot, st, quick, findingSnapshot, named, path)
	case k.Err == "" && !k.Exists:
		missing := ownWords(noSnapshotThere, named, path)
		if p.namesStart() && p.m.Snapshot.IsZero() && (p.m.Current == nil || p.open().Arrival.IsOpen()) { // it came with a move: the job has no state of its own here
			missing = advisingAnySnapshot(missing)
		}
		p.refuseNotFound(missing)
		return again
	}
	return nil
}

// refuseNotFound stops a job whose next run has no snapshot at its path, and records whose snapshot that is.
func (p *ledger) refuseNotFound(missing flink.Explanation) {
	isOwn := p.namesStart() && p.open().Naming().IsArrival() // asked first, since the refusal ends an open restart
	p.refuseMissing(missing, ownWords(ownSnapshotIsGone))
	p.m.Refused.LacksOwnSnapshot = isOwn
}

// refuseMissing stops a job whose snapshot is gone, or not known. If it was on its way back from a refused restart, the cause of
// that refusal and the ways to allow it stay, followed by noWayBack: they are what the person needs.
func (p *ledger) refuseMissing(missing, noWayBack flink.Explanation) {
	if !p.followsRefusedRestart() {
		p.refuse(nil, "SnapshotMissing", missing)
		return
	}
	p.refuseWayBack(nil, advisingAnySnapshot(noWayBack))
}

// refuseFailedStart refuses the order of a run that could not start. If only Flink has found that the job cannot come back from a
// refused restart, the cause of that refusal stays, as in refuseMissing.
func (p *ledger) refuseFailedStart(c *RunRecord, failed flink.Explanation) {
	lacksSnapshot := c.Intended != "" && failure.ClassifyCause(c.End.Cause, failure.AtRestore).OfSnapshot()
	if lacksSnapshot && p.followsRefusedRestart() {
		p.refuseWayBack(c, followedBy(ownWords(ownSnapshotUnread, c.Intended), p.otherSnapshot(c)))
	} else {
		p.refuse(c, "StartFailed", followedBy(failed, p.wayToState(c)))
	}
	p.m.Refused.LacksOwnSnapshot = lacksSnapshot && history.Find(p.m.History, c.Intents.Start).From == ""
}

func (p *facts) followsRefusedRestart() bool {
	return p.refused() && !p.m.Refused.Ended.IsZero() && !p.m.Refused.needsSnapshot()
}

func (p *ledger) refuseWayBack(r *RunRecord, noWayBack flink.Explanation) {
	before := p.m.Refused
	p.refuse(r, "SnapshotMissing", followedBy(before.explained(p.order), noWayBack))
	p.m.Refused.Ended = before.Ended
	p.m.Refused.Change = before.Change
	p.m.Refused.Verdict = before.Verdict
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
	if !p.refused() || p.m.Refused.Ended.IsZero() {
		return ""
	}
	return notStarted + p.m.Refused.explained(p.order).Detail
}
