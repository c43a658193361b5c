package plan

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Only history.Record changes the job's state. The memory stores its result in the fields that earlier releases read, and this file
// alone writes those.

// record adds a fact about the job's state. fresh are snapshots that the fact names for the first time.
func (p *ledger) record(e history.Event, fresh ...flink.Snapshot) {
	p.store(history.Record(p.stored(), e), p.m.Current, fresh...)
}

// stored is the history that the memory has.
func (p *facts) stored() history.Local {
	m, c := &p.m, cmp.Or(p.m.Current, &RunRecord{})
	l, own := history.Local{History: m.History}, m.Snapshot
	if isAttempt := !c.Unsaved.IsZero() && (!own.IsZero() || c.Emptied); isAttempt {
		l.Attempt = history.Attempt{By: c.Unsaved, From: or(own.Path, flink.FromNothing), Generation: c.Generation}
		own = c.Instead
	}
	l.Head.Term = c.Run.Term
	switch {
	case !own.IsZero():
		l.Head.Kind = flink.HeadKnown
		l.Head.Snapshot = own.Path
	case l.Head.Kind == flink.HeadMayBeOlder:
	case !c.Forgoes.IsZero():
		l.Head.Kind = flink.HeadKnown
		l.Head.Snapshot = c.Forgoes.Path
		l.Head.Forgone = true
	case m.HadSnapshot:
		l.Head.Kind = flink.HeadFinished
	case c.Emptied:
		l.Head.Kind = flink.HeadEmptied
	}
	return l
}

// store writes a history into the memory, and into the run that is the current one with it; nil: the job has none.
func (p *ledger) store(l history.Local, r *RunRecord, fresh ...flink.Snapshot) {
	works, own := l.Shared().Head, p.describe(l.Head, fresh)
	snapshot := p.describe(works, fresh)
	if r != nil {
		r.Emptied = works.Kind == flink.HeadEmptied
		r.Unsaved = l.Attempt.By
		r.Forgoes = flink.Snapshot{}
		if l.Head.Forgone {
			r.Forgoes = own
			own = flink.Snapshot{}
		}
		if !r.Unsaved.IsZero() {
			r.Instead = own
		}
	}
	if works.Forgone {
		snapshot = flink.Snapshot{}
	}
	p.m.Snapshot = snapshot
	p.m.HadSnapshot = works.Kind != flink.HeadNone && works.Kind != flink.HeadEmptied
	p.m.History = l.History
	p.m.History.Head = flink.Head{Generation: works.Generation}
	if works.Kind == flink.HeadMayBeOlder {
		p.m.History.Head = works
	}
}

// describe returns all that is remembered of the snapshot of a head. It is zero unless the head is known.
func (p *facts) describe(head flink.Head, fresh []flink.Snapshot) flink.Snapshot {
	if head.Kind != flink.HeadKnown {
		return flink.Snapshot{}
	}
	c := cmp.Or(p.m.Current, &RunRecord{})
	for _, s := range slices.Concat(fresh, []flink.Snapshot{p.m.Snapshot, c.Instead, c.Forgoes}) {
		if flink.SamePath(s.Path, head.Snapshot) {
			return s
		}
	}
	return snapshotAt(head.Snapshot)
}

// history is the job's history as others are told it, with what the current run shows.
func (p *facts) history() flink.History {
	c, l := p.m.Current, p.stored()
	switch told := p.order.History; {
	case c == nil && p.m.HadSnapshot: // its record is lost
		l.Head = flink.Head{Kind: flink.HeadMayBeOlder}
	case c == nil && told != nil:
		l.Head = history.Unconfirmed(told.Head)
	case c != nil:
		l = history.Record(history.Local{History: l.Shared()}, p.numberOf(c))
		if c.End != nil && !c.End.Listed {
			l = history.Record(history.Record(l, history.Returned{}), history.Lost{}) // its run may have saved
		}
	}
	return l.History
}

func (p *facts) head() flink.Head { return p.history().Head }

func (p *facts) numberOf(c *RunRecord) history.Numbered {
	n := history.Numbered{Run: c.Run, Number: c.Checkpoint.ID}
	if c.End != nil && c.End.Listed {
		n.Number = history.AtItsEnd
	}
	if c.Phase == PhaseProven || p.m.Snapshot.Run == c.Run {
		n.Generation = c.Generation
	}
	return n
}

// keepForReleased lets an agent without histories give the job its own state again, if the run of a restart fails.
func (p *ledger) keepForReleased(r *RunRecord) {
	r.Instead = p.m.Snapshot
	r.InsteadKnown = true
	r.HadState = p.m.HadSnapshot
}

// undoReleasedStart gives the job its own state again. Such an agent has replaced it before the run of a restart had started.
func (p *ledger) undoReleasedStart(c *RunRecord) {
	c.Emptied = false
	p.m.Snapshot = c.Instead
	p.m.HadSnapshot = c.HadState || !c.Instead.IsZero()
}
