package plan

import (
	"fmt"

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
func (p *facts) otherSnapshot(c *RunRecord) string {
	v := failure.ClassifyCause(c.End.Cause, failure.AtRestore)
	// Which program and which Flink wrote the snapshot of a move is not known here, so no change of the spec is sure to help.
	cameWithIt := p.arrived() && c.Reads == "" && flink.SamePath(c.Intended, p.order.RestartFrom)
	if v.ID == "state-type" && cameWithIt && c.Intended != "" {
		return ". " + restartFromAnother + p.anyOther()
	}
	if c.Intended == "" || !v.OfSnapshot() {
		return ""
	}
	if e := p.m.Earlier; !e.IsZero() && !flink.SamePath(e.Path, c.Intended) {
		return fmt.Sprintf(restartFromEarlier, e.Kind, p.order.Name, e.Path)
	}
	return restartFromOther + p.anyOther()
}

// anyOther are the commands that start a job whose newest snapshot is of no use, and of which no other is known.
func (p *facts) anyOther() string {
	return fmt.Sprintf(restartCommands, p.order.Name, p.order.Name)
}

// snapshotLost says how to go on where less was found than the job had completed.
func (p *facts) snapshotLost(found flink.Snapshot) string {
	if found.IsZero() {
		found = p.m.Earlier
	}
	if found.IsZero() {
		return restartFromAnother + p.anyOther()
	}
	return fmt.Sprintf(restartFromOlder, found.Kind, p.order.Name, found.Path)
}
