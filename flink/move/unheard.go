package move

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// A lost cluster may have run a version that an edit has replaced since, and the hub may not have heard of that. If no version that
// the target knows can take the job's state, such a version has probably written it. A failover then tries them, the oldest first:
// a cluster that goes silent has got the older orders, not the newer ones.

// Unheard is the version that a failover has its target start before the job's spec. The zero value is none.
type Unheard struct {
	Generation int32 `json:",omitzero"`
	// IsOrdered is set while the job has that version as Fallback.Running, in place of Displaced.
	IsOrdered bool           `json:",omitzero"`
	Displaced *flink.Version `json:",omitempty"`
}

// unheardVersions are the versions that can have written a job's state, and that its order does not name. The oldest is first. None
// has a consent, so one starts only if it takes all state as it is.
func unheardVersions(j flink.Job, specOf fallback.History) []flink.Version {
	if !j.Spec.ReturnsWhenFailing() {
		return nil
	}
	named, oldest := []flink.Spec{j.Spec}, max(j.History.Head.Generation, 1)
	for _, v := range []*flink.Version{j.Fallback.Good, j.Fallback.Running} {
		if v != nil {
			named, oldest = append(named, v.Spec), max(oldest, v.Generation)
		}
	}
	var all []flink.Version
	refused := refusedVersions(j.History, specOf)
	for generation := oldest; generation < j.Generation; generation++ {
		applied, isKnown := specOf(generation)
		isRefused := slices.ContainsFunc(refused, func(v flink.Version) bool { // a move gives the same spec a new generation
			return v.Generation <= generation && flink.SpecEqual(v.Spec.At(applied), applied)
		})
		spec := applied.WithoutConsent().GivingUpNoMoreThan(j.Spec)
		spec.StateStorage = j.Spec.StateStorage
		isNamed := slices.ContainsFunc(named, func(other flink.Spec) bool { return flink.SameRun(other.At(spec), spec) })
		isUntried := !isNamed && !isRefused
		canTakeState := isKnown && spec.Stateful()
		if isUntried && canTakeState {
			named = append(named, spec)
			all = append(all, flink.Version{Generation: generation, Spec: spec, Overrides: j.Overrides})
		}
	}
	return all
}

// refusedVersions are the generations whose last verdict is a refusal.
func refusedVersions(h flink.History, specOf fallback.History) (refused []flink.Version) {
	for i, v := range h.Versions {
		isLast := !slices.ContainsFunc(h.Versions[i+1:], func(later flink.Verdict) bool { return later.Generation == v.Generation })
		if !isLast || v.Kind != flink.VersionRefused {
			continue
		}
		if spec, isKnown := specOf(v.Generation); isKnown {
			refused = append(refused, flink.Version{Generation: v.Generation, Spec: spec})
		}
	}
	return refused
}

// nextUnheard is Facts.nextUnheard.
func (d *draft) nextUnheard(m Move, target flink.Status) int32 {
	startsFromOwnState := m.IsFailover() && m.Phase == Starting && m.Chosen == ""
	if !startsFromOwnState || target.State != flink.Failed {
		return 0
	}
	j := d.job.Job
	j.Fallback = m.Unheard.takenFrom(j.Fallback)
	for _, v := range unheardVersions(j, d.history(j)) {
		if v.Generation > m.Unheard.Generation {
			return v.Generation
		}
	}
	return 0
}

// refusesState reports whether a job stands still since the last version that was tried does not fit its state.
func refusesState(st flink.Status) bool {
	reason := st.Condition(flink.ConditionStalled).Reason
	return plan.IsReasonOfState(reason) || failure.Verdict{ID: st.Explained().Quote.ID}.OfOtherVersion()
}

// hasYetToGiveReason reports whether an agent still ends the run that could not start. Only its next report has the reason.
func hasYetToGiveReason(st flink.Status) bool {
	return st.Situation == string(plan.StartImpossible) && st.Condition(flink.ConditionStalled).Status != flink.True
}

// takenFrom is a fallback as it was before the version was ordered.
func (u Unheard) takenFrom(f flink.Fallback) flink.Fallback {
	if u.IsOrdered {
		f.Running = u.Displaced
	}
	return f
}

// orderUnheard puts the version that is to be tried into the job's fallback, and takes out the one that was tried before. Once the
// job runs, the reports of the target say which version has its state.
func (f *failover) orderUnheard(d *draft) {
	j, tried := &d.job, f.Unheard
	f.Unheard = Unheard{}
	if f.Phase == Moved {
		return
	}
	j.Fallback = tried.takenFrom(j.Fallback)
	if goesOn := f.Phase != Undoing && f.Chosen == ""; tried.Generation == 0 || !goesOn {
		return
	}
	f.Unheard.Generation = tried.Generation
	for _, v := range unheardVersions(j.Job, d.history(j.Job)) {
		if v.Generation == tried.Generation {
			f.Unheard.IsOrdered, f.Unheard.Displaced = true, j.Fallback.Running
			j.Fallback.Running, j.Fallback.Resume = &v, true
		}
	}
}
