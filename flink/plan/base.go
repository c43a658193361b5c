package plan

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// maxPastBases is how many changes of the image a rollback can cross.
const maxPastBases = 10

// PastBase is the image that a generation ran with last. It counts for later generations too, up to the next one that has its own.
type PastBase struct {
	Generation int32
	For        string // see chosenBy
	Base       flink.Base
}

// chosenBy is what a spec says about its image.
func chosenBy(s flink.Spec) string { return s.FlinkVersion + " " + s.Image }

// InForce is an order without a planned restart that was withdrawn, or that has not begun and waits for the cluster's window.
func InForce(o flink.Order, m Memory, windowIsClosed bool) flink.Order {
	planned, c := o.PlannedRestart(), m.Current
	hasOlderRun := c != nil && c.Run.Term == o.Term && c.Restart != o.Restart
	hasNotBegun := hasOlderRun && m.Wanted.Restart != o.Restart
	waitsForWindow := planned.Restart > 0 && windowIsClosed && hasNotBegun
	if planned.Withdrawn || waitsForWindow {
		o.Restart = planned.Before
	}
	return o
}

// noteBases learns the images of the runs, and remembers that of the generation which runs.
func (p *ledger) noteBases() {
	c := p.m.Current
	for _, r := range []*RunRecord{c, p.m.Next} {
		if r != nil {
			r.Spec.Base = r.Spec.Base.With(p.shownBase(r))
			p.noteDigestFailure(r)
		}
	}
	if c == nil || c.Phase != PhaseProven || c.Spec.Base.Image == "" {
		return
	}
	if s := p.m.Stable; s != nil && s.Wanted == c.startedAs() && s.Spec.Base != s.Spec.Base.With(c.Spec.Base) {
		p.m.Stable = new(*s)
		p.m.Stable.Spec.Base = s.Spec.Base.With(c.Spec.Base)
	}
	if p.pastBase(c.Generation, c.Spec) != c.Spec.Base {
		all := slices.DeleteFunc(slices.Clone(p.m.Bases), func(b PastBase) bool { return b.Generation == c.Generation })
		all = append(all, PastBase{c.Generation, chosenBy(c.Spec), c.Spec.Base})
		slices.SortFunc(all, func(a, b PastBase) int { return int(a.Generation - b.Generation) })
		p.m.Bases = all[max(0, len(all)-maxPastBases):]
	}
}

// pastBase is the image that a generation with some spec had; zero: not known.
func (p *facts) pastBase(generation int32, s flink.Spec) flink.Base {
	for _, b := range slices.Backward(p.m.Bases) {
		if b.Generation <= generation && b.For == chosenBy(s) {
			return b.Base
		}
	}
	return flink.Base{}
}

// baseOfOrder is the image of the version that is asked for. Only a restart, or an edit that needs a new run for more than its
// parallelism, takes the cluster's default.
func (p *facts) baseOfOrder() flink.Base {
	c := p.m.Current
	if hasWorked := c != nil && (c.Good || c.Phase == PhaseProven); hasWorked && p.continues(c.version()) {
		return c.Spec.Base
	}
	if s := p.m.Stable; s != nil && !s.Untried && p.continues(s.Version) {
		return s.Spec.Base
	}
	if past := p.pastBase(p.order.ReturnsTo(), p.order.Spec); past.Image != "" {
		return past
	}
	return p.seen.Room.BaseFor(p.order.Spec)
}

// stableWorksHere reports whether a return starts what is known to work in this cluster. A version that settled elsewhere, on
// another Flink, gets a default image that nothing of the job has tried.
func (p *facts) stableWorksHere() bool {
	s := p.m.Stable
	if s == nil {
		return true
	}
	lacksImage := s.Spec.Base.Image == "" && len(p.m.Bases) > 0
	return !s.Untried && !lacksImage
}

// continues reports whether the order asks for no other image than a version has.
func (p *facts) continues(v Version) bool {
	asked := p.order.Spec
	asked.Base, asked.Parallelism = flink.Base{}, v.Spec.Parallelism
	return v.Restart == p.order.Restart && (v.Generation == p.order.Generation || flink.SameRun(v.Spec, asked))
}

// newDefaultImage is the image that the order gets from the cluster, if the last good version had another; else empty.
func (p *facts) newDefaultImage() string {
	s, asked := p.m.Stable, p.order.Spec
	if s == nil || chosenBy(s.Spec) != chosenBy(asked) {
		return ""
	}
	if had := s.Spec.Base.Image; had == "" || had == asked.Base.Image {
		return ""
	}
	return asked.Base.Image
}

// outdatedParts is what a restart would change.
func (p *facts) outdatedParts() flink.Outdated {
	if c := p.m.Current; c != nil {
		return watch.Outdated(c.Spec, c.Equipment, live(c), p.seen.Room)
	}
	return flink.Outdated{Known: true}
}
