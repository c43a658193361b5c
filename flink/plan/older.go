package plan

import (
	"cmp"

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

// OwnState is the job's own snapshot while a run starts from another or from none. The job returns to it if that run fails.
type OwnState struct {
	Path  string
	Flink string `json:",omitempty"` // the version that wrote it; empty: not known
}

// noteReads remembers which Flink wrote the snapshot that a run starts from. It is called while the run before is the current one.
func (p *ledger) noteReads(r *RunRecord) {
	from, old := r.Intended, p.m.Old
	if own := p.stored().Head.Snapshot; own != "" && !flink.SamePath(own, from) {
		r.Own = OwnState{Path: own, Flink: p.flinkThatWrote(own)}
	}
	isOld := old != nil && flink.SamePath(from, old.Path)
	if from == "" || p.namesStart() && !isOld { // a snapshot that somebody named may come from anywhere
		return
	}
	if r.Reads = p.flinkThatWrote(from); flink.Newer(r.Spec.FlinkVersion, r.Reads) && !isOld {
		p.m.Old = &OldState{Version: r.Reads, Path: from, At: p.now}
	}
}

// flinkThatWrote is the version of Flink that wrote one of the job's own snapshots; empty: not known.
func (p *facts) flinkThatWrote(path string) string {
	switch c, old := p.m.Current, p.m.Old; {
	case old != nil && flink.SamePath(path, old.Path):
		return old.Version
	case c == nil:
		return ""
	case flink.SamePath(path, c.Own.Path):
		return c.Own.Flink
	case flink.SamePath(path, c.Intended):
		return c.Reads
	default:
		return c.Spec.FlinkVersion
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
	writer := cmp.Or(c.Reads, p.order.OldState().LaterFlinkThatWrote(c.Intended))
	return explain.OfOtherFlink(c.Spec.FlinkVersion, writer, c.Intended)
}
