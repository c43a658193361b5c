package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// A stateless version gives up the job's state only once it has saved or settled. Before that it has committed nothing, so a
// version that keeps state continues where the job was.

// forgo sets aside the state that a run has started without.
func (p *ledger) forgo(c *RunRecord) {
	if !p.m.Snapshot.IsZero() {
		c.Forgoes = p.m.Snapshot
	}
	p.forgetSnapshot()
}

// hasWorkedBefore reports whether a run continues a job that has had state. A stateless version begins anew where it arrives.
func (p *facts) hasWorkedBefore(r *RunRecord) bool {
	return p.m.HadSnapshot && (r.Spec.Stateful() || !history.HasOnlyItsArrival(p.history()))
}

// forgone is the state that the job can still go back to; zero: there is none. It may have run elsewhere since an earlier term.
func (p *facts) forgone() flink.Snapshot {
	if c := p.m.Current; c != nil && c.Run.Term == p.order.Term && p.head().Forgone {
		return c.Forgoes
	}
	return flink.Snapshot{}
}

// takeBackForgone gives a version that keeps state what the job had before its stateless run.
func takeBackForgone(p *pass, _ *RunRecord) *Plan {
	if state := p.forgone(); !state.IsZero() && p.wanted().Spec.Stateful() {
		p.continueFrom(state)
	}
	return nil
}

func (p *ledger) continueFrom(state flink.Snapshot) {
	p.m.Snapshot, p.m.Current.Forgoes = state, flink.Snapshot{}
}

// forgetLeftBehind drops what a stateless job had saved before it left, if a move that was called off has brought no state back.
// So it is with a hub or a target of release 1.0, although the job may have run there.
func forgetLeftBehind(p *pass, c *RunRecord) *Plan {
	if isBack := c.Run.Term < p.order.Term; isBack && !c.Spec.Stateful() && !p.open().Arrival.IsOpen() {
		p.forgetForgone(c)
		p.forgetSnapshot()
	}
	return nil
}

func (p *ledger) forgetSnapshot() { p.m.Snapshot = flink.Snapshot{} }

func (p *ledger) forgetForgone(c *RunRecord) { c.Forgoes = flink.Snapshot{} }
