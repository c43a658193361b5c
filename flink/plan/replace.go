package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

func replaceDamaged(p *pass, c *RunRecord) *Plan {
	if c.HAFault == "" {
		return nil
	}
	return p.replace(c, HADataDamaged, haDamaged)
}

func replaceHung(p *pass, c *RunRecord) *Plan {
	if !p.idles(c) {
		return nil
	}
	return p.replace(c, TaskManagerHung, taskManagerIdle)
}

func replaceTooSmall(p *pass, c *RunRecord) *Plan {
	if !p.short(c) {
		return nil
	}
	return p.replace(c, TooFewSlots, shortWords(c))
}

// replace brings a successor for a run that works and cannot be healed: at once the first time, and ever later when the
// next one comes to the same. Where there is room for two the run goes on until then.
func (p *pass) replace(c *RunRecord, sit Situation, why string) *Plan {
	p.countReplacement(c)
	if p.now.Before(p.m.RetryAt) {
		return p.wait(sit, p.goingOn(), p.m.RetryAt.Sub(p.now), replacesLater, c.Run, why, clock(p.m.RetryAt))
	}
	if need, total := c.Spec.MemoryBytes(), p.seen.Room.MemoryTotal; total > 0 && need > total && p.m.Next == nil {
		return p.unreplaced(sit, why, fmt.Sprintf(runTooLarge, bytes(need), p.limit(), bytes(total)))
	}
	if forbidden := p.seen.ForbidsSpec(c.Spec); forbidden != "" && (p.refused() || !p.differs(c)) {
		return p.say(sit, p.goingOn(), fmt.Sprintf(replacesIfAllowed, c.Run, why, forbidden),
			said{stalled: string(flink.RefusedPlace), requeue: slow, about: ownWords(notReplaced, forbidden)})
	}
	if p.refused() { // its own spec follows, and not beside it
		if need, free := c.Spec.MemoryBytes(), p.seen.Room.Free()+p.look(c).Memory; need > free {
			return p.unreplaced(sit, why, fmt.Sprintf(noRoomAfterThis, bytes(need), bytes(max(free, 0))))
		}
		return p.stop(sit, p.goingOn(), toReplace+why)
	}
	return p.first(editing, c)
}

// unreplaced leaves a run that is to be replaced as it is, for want of room for another one.
func (p *pass) unreplaced(sit Situation, why, room string) *Plan {
	return p.say(sit, p.goingOn(), fmt.Sprintf(replacesWithRoom, p.m.Current.Run, why, room),
		said{stalled: "NoRoom", requeue: slow, about: ownWords(notReplaced, room)})
}

// idles reports whether a run has worked with less than it wants for long, since a TaskManager of it lives and does nothing.
func (p *facts) idles(c *RunRecord) bool {
	return !c.ReducedSince.IsZero() && p.now.Sub(c.ReducedSince) >= silentAfter
}
