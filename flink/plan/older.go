package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// OldState is the last snapshot that an earlier major version of Flink wrote, before the job was given to a later one.
type OldState = flink.OldState

// inheritOld takes over the state of an earlier Flink from the job's last cluster. Once the job has a run here, the memory counts.
func (p *ledger) inheritOld() {
	if p.m.Current == nil {
		p.m.Old = p.order.OldState()
	}
}

// noteReads remembers which Flink wrote the snapshot that a run starts from. It is called while the run before is the current one.
func (p *ledger) noteReads(r *RunRecord) {
	c, old := p.m.Current, p.m.Old
	switch from := r.Intended; {
	case from == "":
		return
	case old != nil && flink.SamePath(from, old.Path):
		r.Reads = old.Version
	case c == nil, p.namesStart():
		return // a snapshot that somebody named may come from anywhere
	case flink.SamePath(from, c.Intended):
		r.Reads = c.Reads
	default:
		r.Reads = c.Spec.FlinkVersion
	}
	if flink.Newer(r.Spec.FlinkVersion, r.Reads) {
		if old == nil || !flink.SamePath(old.Path, r.Intended) {
			p.m.Old = &OldState{Version: r.Reads, Path: r.Intended, At: p.now}
		}
	}
}

// forgetOld forgets the state of an earlier Flink once a run works that is of that version, or began without state.
func (p *ledger) forgetOld(c *RunRecord) {
	if old := p.m.Old; old != nil && (c.Intended == "" || !flink.Newer(c.Spec.FlinkVersion, old.Version)) {
		p.m.Old = nil
	}
}

// setBack says how a job goes on that another major version of Flink may be unable to restore; empty: that is not the case.
func (p *facts) setBack(c *RunRecord) flink.Explanation {
	if c.Phase == PhaseProven {
		return flink.Explanation{}
	}
	return explain.OfOtherFlink(c.Spec.FlinkVersion, c.Reads, c.Intended)
}
