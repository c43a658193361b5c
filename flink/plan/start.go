package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

func restUnmade(p *pass, _ *RunRecord) *Plan {
	if !p.suspend() || p.lostItsRecord() { // "Suspended" would claim that its state is known
		return nil
	}
	p.dropNext()
	switch {
	case p.namesStart():
		return p.resting(p.ofNamedResume())
	case p.open().For(p.order.Spec).AwaitsPerson():
		return p.resting(flink.Explanation{Why: mustNameState, Detail: "Suspended. " + mustNameState})
	case p.arrived():
		return p.resting(flink.Explanation{Why: notRunHere, Detail: "Suspended. " + notRunHere})
	}
	return p.resting(flink.Explanation{Why: neverRan, Detail: "Suspended. " + neverRan})
}

// tellImpossible says why nothing runs, if the order cannot start and no older spec goes on.
func tellImpossible(p *pass, _ *RunRecord) *Plan {
	if !p.refused() || p.goesOn() {
		return nil
	}
	return p.impossible()
}

const othersStartFirst = "Other jobs start first. They take turns on this host, by their spec.priority"

// startNext makes the next run, if there is room for it and it is known where it starts from.
func startNext(p *pass, _ *RunRecord) *Plan {
	path, why, pl := p.startPath()
	if pl != nil {
		return pl
	}
	if pl := endLeftoversFirst(p, nil); pl != nil {
		return pl
	}
	if pl := p.room(p.wanted().Spec.MemoryBytes()); pl != nil {
		return pl
	}
	if p.seen.OthersStartFirst {
		about, st := ownWords(othersStartFirst), flink.Starting
		if p.m.Current == nil {
			st = flink.Pending
		}
		return p.say(AwaitingTurn, st, about.Detail, said{requeue: time.Second, about: about})
	}
	p.begin(p.newRun(), path, why)
	return again
}

// room has an answer while so many bytes of declared memory cannot be had: it says which limit stands against it.
func (p *pass) room(need int64) *Plan {
	total, free := p.seen.Room.MemoryTotal, p.seen.Room.Free()
	switch {
	case need == 0: // it shares a Flink, for which the runtime knows the room
	case total > 0 && need > total:
		p.refuse(nil, "NoRoom", ownWords(runTooLarge, bytes(need), p.limit(), bytes(total)))
		return p.impossible()
	case need > free:
		about := ownWords(waitsForMemory, bytes(need), p.limit(), bytes(total), bytes(max(free, 0)))
		return p.say(NoRoom, flink.Pending, about.Detail, said{requeue: slow, about: about})
	}
	return nil
}

// limit is what sets the place's room, for people.
func (p *facts) limit() string { return or(p.seen.Room.Limit, agentCapacity) }

// startPath says where the next run starts from. It has an answer while that is not known, or must be asked of a person.
func (p *pass) startPath() (path, why string, pl *Plan) {
	next := p.nextStart()
	switch next.Basis {
	case history.ByIntent:
		if why = p.namedWords() + p.askedBy(); p.m.Next == nil || p.forbidsNamed() {
			pl = p.findNamed(next.Naming(), flink.Starting)
		}
	case history.Emptied:
		why = "without state" + asRestartAsks
	case history.ByMode:
		why = fromNothingByMode
	case history.FromHead:
		why = "from " + brief(next.From)
	case history.NoneLeft:
		why = fromNothingLeft
	case history.AskPerson:
		noState := ofNoState(p.head(), next.Open)
		p.refuseMissing(advisingAnySnapshot(noState), ledBy(noWayBackSince, noState))
		pl = p.impossible()
	case history.FromSpec:
		why, pl = fromSpec, p.findSnapshot(p.wanted().Spec.StartFrom.Snapshot, "spec.startFrom.snapshot", flink.Starting)
	case history.FirstRun:
		why = fromNothingYet
	}
	return next.From, why, pl
}

func ofNoState(head flink.Head, open history.Open) flink.Explanation {
	switch last := or(open.Arrival.From, head.Snapshot); {
	case last != "" && !flink.IsNothing(last):
		return ledBy(newestUnknown, naming(lastSeenIs+last))
	case open.AwaitsPerson():
		return ownWords(newestUnknown)
	}
	return ownWords(noSnapshotKnown)
}

// impossible says why nothing runs and what would change that.
func (p *pass) impossible() *Plan {
	f := p.m.Refused
	about := f.explained(p.order)
	about.LacksOwnSnapshot = f.LacksOwnSnapshot
	p.dropNext()
	if c := p.m.Current; c != nil && p.look(c).Alive() {
		st := flink.Failed
		if c.End != nil && p.returns() {
			st = flink.Upgrading // to the last good version
		}
		return p.endRun(StartImpossible, st, c.Run, cannotStart, about.Detail)
	}
	if flink.RefusalKind(f.Reason) == flink.RefusedNoRoom {
		about = followedBy(about, ownWords(startsOnceItFits))
		return p.say(StartImpossible, flink.Failed, fmt.Sprintf(cannotStart, about.Detail), said{stalled: f.Reason, requeue: lookAgain, about: about})
	}
	if at := p.retryAt(); !at.IsZero() && !f.Beside {
		return p.stoppedUntil(at, f.Reason, about)
	}
	change := "the spec or"
	switch flink.RefusalKind(f.Reason) {
	case flink.RefusedJar, flink.RefusedVersion, flink.RefusedPlace:
		change = specOrAgent
	default:
	}
	return p.stopped(f.Reason, about, change)
}

// remedy is a cause of which a job fails again and again, with what it means unless Flink's restart is the cure.
func (p *facts) remedy(c flink.Cause) string {
	v := failure.ClassifyCause(&c, failure.AtRunning)
	if v.Kind == failure.Permanent || v.Away() && (c.Class != "" || c.Task != "") || v.ID == "initializer-failed" {
		return p.sentence(c, failure.AtRunning)
	}
	return explained(failure.Context(c)+c.String(), c.Message)
}

func (p *facts) sentence(c flink.Cause, where failure.Where) string {
	return ofCause(c, where, p.order.Spec).Detail
}
