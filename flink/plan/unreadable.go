package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// retained is how many checkpoints Flink keeps of a run unless its configuration says otherwise.
const retained = 3

// takeNewest takes a snapshot as the job's newest. The one before it is remembered as long as Flink keeps it.
func (p *ledger) takeNewest(s flink.Snapshot) {
	was := p.m.Snapshot
	switch dropped := was.Run == s.Run && was.Kind == flink.KindCheckpoint && s.Kind == flink.KindCheckpoint && s.ID-was.ID >= retained; {
	case flink.SamePath(was.Path, s.Path):
	case dropped:
		p.m.Earlier = flink.Snapshot{}
	case !was.IsZero():
		p.m.Earlier = was
	}
	p.m.Snapshot, p.m.HadSnapshot = s, true
}

// otherSnapshot says, of a run that could not read the snapshot it was to start from, how to start from another one. It
// is empty if something else was wrong.
func (p *facts) otherSnapshot(c *RunRecord) (ways flink.Explanation) {
	v := failure.ClassifyCause(c.End.Cause, failure.AtRestore)
	// Which program and which Flink wrote the snapshot of a move is not known here, so no change of the spec is sure to help.
	cameWithIt := p.arrived() && c.Reads == "" && flink.SamePath(c.Intended, p.order.RestartFrom)
	switch {
	case c.Intended == "":
		return ways
	case v.ID == "state-type" && cameWithIt:
		return advisingAnySnapshot(ways)
	case !v.OfSnapshot():
		return ways
	case flink.SamePath(p.m.Earlier.Path, c.Intended):
		return advisingAnySnapshot(ways)
	}
	return advisingSnapshot(ways, p.m.Earlier.Path)
}
