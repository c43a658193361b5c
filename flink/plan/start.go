package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func restUnmade(p *pass, _ *RunRecord) *Plan {
	if !p.suspend() || p.lostItsRecord() { // "Suspended" would claim that its state is known
		return nil
	}
	p.dropNext()
	switch {
	case p.namesStart():
		return p.resting(p.ofNamedResume())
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

// startPath decides where the next run starts from. It has an answer while that is not known, or must be asked of a person.
func (p *pass) startPath() (path, why string, pl *Plan) {
	c := p.m.Current
	spec := p.wanted().Spec
	stateless := !spec.Stateful()
	switch {
	case p.namesStart() && (p.m.Next == nil || p.forbidsNamed()):
		if pl := p.findSnapshot(p.order.RestartFrom, "restart --from", flink.Starting); pl != nil {
			return "", "", pl
		}
		fallthrough
	case p.namesStart():
		return p.namedPath(), p.namedWords() + p.askedBy(), nil
	case p.emptied():
		return "", c.StartReason, nil
	case p.fresh():
		return "", fromNothingByMode, nil
	case stateless && c != nil && c.Phase != PhaseProven && c.Intended == "" && p.m.HadSnapshot && p.m.Snapshot.Run != c.Run:
		return "", c.StartReason, nil // the user's word stands; only the attempt failed
	case !p.m.Snapshot.IsZero():
		return p.m.Snapshot.Path, "from " + brief(p.m.Snapshot.Path), nil
	case p.m.HadSnapshot && stateless:
		return "", fromNothingLeft, nil
	case p.m.HadSnapshot:
		p.refuse(nil, "SnapshotMissing", advisingAnySnapshot(ownWords(noSnapshotLeft)))
		return "", "", p.impossible()
	case spec.StartFrom.Snapshot != "":
		from := spec.StartFrom.Snapshot
		if pl := p.findSnapshot(from, "spec.startFrom.snapshot", flink.Starting); pl != nil {
			return "", "", pl
		}
		return flink.NormalizePath(from), fromSpec, nil
	}
	return "", fromNothingYet, nil
}

// impossible says why nothing runs and what would change that.
func (p *pass) impossible() *Plan {
	f := p.m.Refused
	about := f.explained(p.order)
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
