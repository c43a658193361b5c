package plan

import "github.com/waterwheel-io/waterwheel/flink"

// asksAtStart reports whether the start of a run must ask what the check of an edit asks. That holds for a new job, and for an edit
// that had no run to be checked beside. A version that has run is never asked again, also not in another cluster.
func (p *facts) asksAtStart(r *RunRecord) bool {
	if r.Good || p.differs(r) || r.Phase == PhaseChecked {
		return false
	}
	hasSaved := p.m.Snapshot.Run.UID == r.Run.UID
	if p.m.Stable == nil && !hasSaved && !p.arrived() {
		return true
	}
	isArriving := p.open().For(r.Spec).Arrival.Kind != ""
	return r.Phase == PhaseWarming && p.isUnsettledEdit(r) && !isArriving
}

// checksNever reports whether the owner has turned off the checks of a run.
func (p *facts) checksNever(r *RunRecord) bool {
	return r.Spec.Check == flink.CheckNever || p.order.Spec.Check == flink.CheckNever
}
