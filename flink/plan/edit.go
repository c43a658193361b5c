package plan

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// edit brings the successor of a run that is not what is wanted any more.
func edit(p *pass, c *RunRecord) *Plan {
	if !p.outdated(c) {
		return nil
	}
	return p.first(editing, c)
}

func dropOutdated(p *pass, _ *RunRecord) *Plan {
	n := p.m.Next
	if n == nil || !p.outdatedNext(n) {
		return nil
	}
	p.dropNext()
	return p.wait(SpecChanged, p.goingOn(), quick, editedAgain, n.Run)
}

func bringUpBeside(p *pass, _ *RunRecord) *Plan {
	if p.m.Next == nil {
		return nil
	}
	return p.first(beside, p.m.Next)
}

// findNamedSnapshot looks for the snapshot that a restart names, before anything that runs is touched.
func findNamedSnapshot(p *pass, _ *RunRecord) *Plan {
	if !p.namesStart() {
		return nil
	}
	return p.findNamed(p.open().Naming(), p.goingOn())
}

func refuseOlderFlink(p *pass, c *RunRecord) *Plan {
	if p.namesStart() || p.fresh() || !older(p.order.Spec, c.Spec) {
		return nil
	}
	p.refuse(nil, string(flink.RefusedVersion), explain.OfOlderFlink(p.order.Spec.FlinkVersion, c.Spec.FlinkVersion))
	return again
}

// older reports whether a spec asks for an older Flink than another one. It reads no snapshot of a newer one.
func older(a, b flink.Spec) bool {
	all := flink.FlinkVersions()
	return slices.Index(all, a.FlinkVersion) < slices.Index(all, b.FlinkVersion)
}

func switchCold(p *pass, _ *RunRecord) *Plan {
	if p.order.Spec.Switch != flink.SwitchCold {
		return nil
	}
	return p.coldSwitch(switchIsCold)
}

func waitAfterFailures(p *pass, c *RunRecord) *Plan {
	if !p.now.Before(p.m.RetryAt) {
		return nil
	}
	why := ""
	if p.m.GaveUp != "" {
		why = " (" + p.m.GaveUp + ")"
	}
	about := ledBy(fmt.Sprintf(nextFailedWhy, times(p.m.Failures)), quoting(p.m.GaveUp, failure.AtStart))
	about.RetryAt = p.m.RetryAt
	return p.say(BackingOff, p.goingOn(), fmt.Sprintf(nextFailed, times(p.m.Failures), why, c.Run, clock(p.m.RetryAt)),
		said{requeue: p.m.RetryAt.Sub(p.now), about: about})
}

func refuseTooLarge(p *pass, _ *RunRecord) *Plan {
	need, total := p.order.Spec.MemoryBytes(), p.seen.Room.MemoryTotal
	if total <= 0 || need <= total {
		return nil
	}
	p.refuse(nil, "NoRoom", ownWords(runTooLarge, bytes(need), p.limit(), bytes(total)))
	return again
}

func switchColdForRoom(p *pass, _ *RunRecord) *Plan {
	need, free := p.order.Spec.MemoryBytes(), p.seen.Room.Free()
	if need <= free {
		return nil
	}
	return p.coldSwitch(fmt.Sprintf(twoDoNotFit, bytes(need), bytes(max(free, 0))))
}

func startBeside(p *pass, c *RunRecord) *Plan {
	sit := p.replacing(c)
	n := p.newRun()
	p.bringBeside(n)
	pl := p.first(beside, n)
	if pl.Situation == Warming {
		return p.restate(pl, sit)
	}
	return pl
}

// replacing is why the current run gets a successor.
func (p *facts) replacing(c *RunRecord) Situation {
	switch {
	case c.HAFault != "" && !p.outdated(c):
		return HADataDamaged
	case p.idles(c) && !p.outdated(c):
		return TaskManagerHung
	case p.whyStaysNarrow(c) != "" && !p.outdated(c):
		return TaskManagerLost
	case p.short(c) && !p.outdated(c):
		return TooFewSlots
	case c.Restart != p.order.Restart:
		return RestartAsked
	case c.Generation == p.order.Generation && c.Tuned != p.m.Tuning.Version:
		return Tuning
	}
	return SpecChanged
}

// outdatedNext reports whether a successor is not of the version that is to run next.
func (p *facts) outdatedNext(n *RunRecord) bool {
	v := p.wanted()
	isOtherVersion := n.startedAs() != v.Wanted || !flink.SameRun(n.Spec, v.Spec)
	mayDropMore := n.Spec.AllowNonRestoredState && !v.Spec.AllowNonRestoredState
	isForOtherOrder := n.Run.Term != p.order.Term || n.Intents != p.intentsFor(n.Spec)
	return isForOtherOrder || isOtherVersion || mayDropMore
}

// coldSwitch stops the current run first; its successor is warmed after its end.
func (p *pass) coldSwitch(why string) *Plan {
	c := p.m.Current
	if p.tooWide(nil) {
		return again
	}
	if p.trial != nil {
		return p.untried(why)
	}
	if c.Good && p.differs(c) && p.m.Retried == p.asked() { // nobody asked for a second try: it stops nothing that works
		p.refuse(nil, "StartFailed", advising(ledBy(noSecondTry, quoting(why, failure.AtStart)), flink.RemedyRestart))
		return again
	}
	if free := p.seen.Room.Free() + p.look(c).Memory; p.order.Spec.MemoryBytes() > free {
		need, left := bytes(p.order.Spec.MemoryBytes()), bytes(max(free, 0))
		return p.say(NoRoom, p.goingOn(), fmt.Sprintf(editWaitsForMemory, p.order.Generation, need, c.Run, left, c.Run),
			said{requeue: slow, about: ownWords(editNeedsMemory, p.order.Generation, need, left)})
	}
	if pl := refuseUnproven(p, nil); pl != nil {
		return pl
	}
	sit := SpecChanged
	if c.Replaced {
		sit = p.replacing(c)
	}
	return p.stop(sit, flink.Upgrading, coldSince+why+p.toNamed())
}

// switchOver stops the old run, its successor being warm and checked.
func switchOver(p *pass, n *RunRecord) *Plan {
	if p.tooWide(n) {
		return again
	}
	if p.trial != nil {
		return p.passes(n)
	}
	if pl := p.switchAtCheckpoint(n); pl != nil {
		return pl
	}
	return p.stop(Switching, flink.Upgrading, fmt.Sprintf(nextIsReady, n.Run)+p.toNamed())
}
