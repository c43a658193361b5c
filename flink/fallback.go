package flink

import "slices"

// Version is the spec of one generation, and the overrides that the job ran it with. Values are replaced, never changed.
type Version struct {
	Generation int32
	Spec       Spec
	Overrides  []Override `json:",omitempty"`
}

// SpecRefusal says why an agent refused a job's spec, or rolled it back.
type SpecRefusal struct {
	Reason, Message string
	Change          RefusedChange `json:",omitzero"` // only the hub keeps it: no order has it
	Verdict         *StateVerdict `json:",omitzero"` // it goes with Change
}

// Fallback has the earlier versions that a job needs until its spec has settled. The hub keeps them, so that they outlive the
// records of any one agent.
type Fallback struct {
	Good    *Version    `json:",omitempty"` // the last version that settled; nil: none is known
	Running *Version    `json:",omitempty"` // has the job's state, since the spec has not taken over; nil: it has
	Refused SpecRefusal `json:",omitzero"`  // zero: the spec is not refused
	Resume  bool        `json:",omitzero"`  // a move or a loss interrupted Running: it starts again before the spec is tried
}

// IsRefused reports whether the job's spec is refused.
func (f Fallback) IsRefused() bool { return f.Refused != SpecRefusal{} }

// Retry is the fallback after a user asked for a spec, by an edit or a restart.
func (f Fallback) Retry() Fallback { return Fallback{Good: f.Good, Running: f.Running} }

// For is the part that an agent needs in an order with a spec.
func (f Fallback) For(spec Spec) Fallback {
	var out Fallback
	if f.Good != nil && NeedsNewRun(f.Good.Spec, spec) {
		out.Good = new(*f.Good)
		out.Good.Spec = out.Good.Spec.WithoutConsent()
	}
	if f.Running != nil && NeedsNewRun(f.Running.Spec, spec) && (f.Resume || f.IsRefused()) {
		out.Running, out.Refused = new(*f.Running), SpecRefusal{Reason: f.Refused.Reason, Message: f.Refused.Message}
		out.Running.Spec = out.Running.Spec.GivingUpNoMoreThan(spec)
	}
	return out
}

// WithSpecs is the fallback with the spec of each version passed through change.
func (f Fallback) WithSpecs(change func(Spec) Spec) Fallback {
	for _, v := range []**Version{&f.Good, &f.Running} {
		if old := *v; old != nil {
			*v = &Version{old.Generation, change(old.Spec), old.Overrides}
		}
	}
	return f
}

// At is the spec with the fields of another that say where and whether the job runs. They belong to no version of the program.
func (s Spec) At(now Spec) Spec {
	s.Cluster, s.Placement, s.Priority, s.State = now.Cluster, now.Placement, now.Priority, now.State
	s.Failover = now.Failover
	s.MinCPU = now.MinCPU
	if now.Check == CheckNever { // an earlier main() may have the same effects
		s.Check = CheckNever
	}
	return s
}

// At is the spec that runs the version, with its overrides, for a job that has another spec now.
func (v Version) At(now Spec) Spec { return v.Spec.Tuned(v.Overrides).At(now).GivingUpNoMoreThan(now) }

// RunningSpec is the spec that the job starts with in another cluster.
func (j Job) RunningSpec() Spec {
	f := j.Fallback
	f.Resume = j.Spec.State != StateSuspended
	if v := f.For(j.Spec).Running; v != nil {
		return v.At(j.Spec)
	}
	return j.Spec.Tuned(j.Overrides)
}

// ProvenOverrides are the overrides as they were before the decision that is still being tried.
func (s Status) ProvenOverrides() []Override {
	var out []Override
	for _, o := range s.Overrides {
		if i := slices.IndexFunc(s.Decisions, func(d Decision) bool { return d.ID == o.Decision && d.Outcome == Trying }); i >= 0 {
			for _, c := range s.Decisions[i].Changes {
				if c.Field == o.Field {
					o.Value = c.Before
				}
			}
		}
		if o.Value != o.Spec {
			out = append(out, o)
		}
	}
	return out
}

// RunningOverrides are the overrides that the job has run with. One that is being tried counts only while the job is ready with it.
func (s Status) RunningOverrides() []Override {
	if s.Condition(ConditionReady).Status == True {
		return slices.Clone(s.Overrides)
	}
	return s.ProvenOverrides()
}
