package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// hopeless is why a run was stopped that fails in a way that no setting cures.
const hopeless = "Unrecoverable"

// stopHopeless ends a run that would fail for ever. Its newest snapshot stays, and the job continues from it.
func stopHopeless(p *pass, c *RunRecord) *Plan {
	if !p.isHopeless(c) {
		return nil
	}
	p.dropNext()
	if p.unsettled(c) && !p.refused() && !p.outgrewStable(c) {
		p.refuse(c, hopeless, p.ofHopeless()) // the version before may work
	}
	p.noteVerdict(c.startedAs(), flink.VersionRefused, c.Run)
	if p.loses(c) && !c.HA {
		return p.stop(Canceling, flink.Failing, "since "+p.m.Tuning.Hopeless.Why)
	}
	return p.cancel(c, endsHopeless, c.Run)
}

// isHopeless reports whether healing stops or has stopped a run, and no other version is asked for.
func (p *facts) isHopeless(c *RunRecord) bool {
	h := p.m.Tuning.Hopeless
	return h != nil && h.Run == c.Run && !p.outdated(c)
}

// restHopeless keeps a job stopped until its next try is due, or until its cluster gives runs something else.
func restHopeless(p *pass, c *RunRecord) *Plan {
	if !p.isHopeless(c) || p.returns() || p.refused() && !p.goesOn() {
		return nil
	}
	h, gives := p.m.Tuning.Hopeless, p.seen.Room.Gives
	if !h.RetryAt.IsZero() && !p.now.Before(h.RetryAt) || gives != "" && gives != h.Gives {
		p.startsNow()
		return nil
	}
	p.dropNext()
	p.staysDown()
	if h.RetryAt.IsZero() {
		return p.stopped(hopeless, p.ofHopeless(), "the spec or")
	}
	return p.stoppedUntil(h.RetryAt, hopeless, p.ofHopeless())
}

// ofHopeless explains why healing stops the job.
func (p *facts) ofHopeless() flink.Explanation {
	return p.m.Instability.watched().ExplainStop(*p.m.Tuning.Hopeless)
}

// stopped says that nothing runs until a person changes something, or restarts the job.
func (p *pass) stopped(reason string, e flink.Explanation, change string) *Plan {
	return p.say(StartImpossible, flink.Failed, fmt.Sprintf(cannotStartChange, e.Detail, change),
		said{stalled: reason, requeue: lookAgain, about: advising(e, flink.RemedyEdit, flink.RemedyRestart)})
}

func (p *pass) stoppedUntil(at time.Time, reason string, e flink.Explanation) *Plan {
	e.RetryAt = at
	return p.say(StartImpossible, flink.Failed, fmt.Sprintf(stoppedForNow, e.Detail, when(at)),
		said{stalled: reason, requeue: at.Sub(p.now), about: advising(e, flink.RemedyRestart, flink.RemedyEdit)})
}

// startsNow ends the wait after a failed run.
func (p *ledger) startsNow() { p.m.RetryAt = time.Time{} }
