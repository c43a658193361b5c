package plan

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// An unaligned checkpoint holds the rows that were between two tasks. Flink cannot give them to a job with another graph, and
// does not notice if their types have changed. A savepoint has no such rows.

// inFlightChange is the change of a spec that starts from the rows in flight of another program. A spec has only one
// stateChange, so none is offered that would replace another.
func inFlightChange(writer string, spec flink.Spec) flink.RefusedChange {
	id := flink.ChangeID(writer, spec.ProgramDigest())
	return flink.RefusedChange{ID: id, Keep: spec.StateChange.ID == "" || spec.StateChange.ID == id}
}

// mayReadRowsOf reports whether a spec may start from rows in flight that the program with a digest wrote.
func mayReadRowsOf(writer string, spec flink.Spec) bool {
	own := spec.ProgramDigest()
	return writer == own || spec.StateChange == flink.StateChange{ID: flink.ChangeID(writer, own), State: flink.StateKeep}
}

// editNeedsSavepoint reports whether the program that replaces a run must not start from that run's newest checkpoint.
func (p *facts) editNeedsSavepoint(c *RunRecord) bool {
	j := p.look(c).REST.Job
	if j == nil || !j.RowsInFlight || p.order.Deleted || p.suspend() {
		return false
	}
	takesState := p.outdated(c) && p.order.Spec.Stateful() && !p.namesStart()
	return takesState && !mayReadRowsOf(c.Spec.ProgramDigest(), p.consenting(p.order.Spec))
}

// whyNoSavepoint is why a run cannot be stopped with a savepoint now; empty: it may be.
func (p *facts) whyNoSavepoint(c *RunRecord) string {
	switch {
	case p.goesUnsaved(c):
		return savepointUnwanted
	case p.m.Savepoint.Attempt > 0:
		return savepointFailedWith
	case !p.look(c).REST.Job.AllRunning() && !p.waitsForTasks(c):
		return savepointWithoutTasks
	}
	return ""
}

// refuseRowsInFlight lets a run continue instead of canceling it, if the next program could not start from its checkpoint.
// The edit is tried again later: backpressure often passes.
func (p *ledger) refuseRowsInFlight(c *RunRecord) bool {
	if !p.editNeedsSavepoint(c) {
		return false
	}
	why := p.whyNoSavepoint(c)
	if why == "" {
		return false
	}
	change := inFlightChange(c.Spec.ProgramDigest(), p.consenting(p.order.Spec))
	change.Keep = change.Keep && !hasOtherVertices(p.m.Next, p.look(c).REST.Job.Vertices)
	p.refuse(nil, inFlightRefused, explain.OfRowsInFlight(why, bounded(p.m.Savepoint.LastErr)))
	p.offer(change, p.order.Generation)
	if p.m.Next != nil { // a cold switch would stop the run for the next try
		p.retryLater()
	}
	p.dropNext()
	p.staysDown()
	p.m.Savepoint = SavepointRecord{}
	return true
}

// hasOtherVertices reports whether the job of a successor is known to have another graph than the one that runs.
func hasOtherVertices(n *RunRecord, running []flink.Vertex) bool {
	if n == nil || n.Graph == nil || len(n.Graph.Vertices) == 0 || len(running) == 0 {
		return false
	}
	ids := func(vertices []flink.Vertex) (all []string) {
		for _, v := range vertices {
			all = append(all, v.ID)
		}
		slices.Sort(all)
		return all
	}
	return !slices.Equal(ids(n.Graph.Vertices), ids(running))
}

// noteWrittenBy remembers which program wrote the checkpoint that a run starts from. It is called while the run before is the
// current one.
func (p *ledger) noteWrittenBy(r *RunRecord) {
	c := p.m.Current
	switch _, isCheckpoint := flink.CheckpointID(r.Intended); {
	case !isCheckpoint || c == nil:
	case flink.SamePath(r.Intended, c.Intended):
		r.WrittenBy = c.WrittenBy
	case flink.SamePath(r.Intended, p.m.Snapshot.Path) && p.m.Snapshot.Run == c.Run:
		r.WrittenBy = c.Spec.ProgramDigest()
	}
}

// refusesRowsInFlight reports whether a run must not start if its checkpoint has rows in flight. A jar or Python that returns in
// place of a failed version may: the job is down otherwise, and Flink refuses another graph.
func (p *facts) refusesRowsInFlight(r *RunRecord) bool {
	returningProgram := r.Spec.SQL == "" && p.refused() && p.differs(r)
	return r.WrittenBy != "" && !returningProgram && !mayReadRowsOf(r.WrittenBy, p.consenting(r.Spec))
}
