package jobs

import (
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/condition"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// faultsOf names all faults of a job that somebody applies, those of its conditions too. What the hub has taken before, by an
// earlier release's rules, it takes again.
func (s *Service) faultsOf(want flink.Job) []flink.Fault {
	spec, annotations := flink.Validate(want.Tenant, want.Name, want.Labels, want.Spec), flink.ValidateAnnotations(want.Annotations)
	if len(spec)+len(annotations) > 0 {
		if have, exists := s.store.View().JobByName(want.Tenant, want.Name); exists {
			spec = flink.ValidateEdit(want.Tenant, want.Name, want.Labels, want.Spec, s.storedSpecs(have, want.Spec))
			if maps.Equal(have.Annotations, want.Annotations) {
				annotations = nil
			}
		}
	}
	return slices.Concat(spec, annotations, condition.Check("spec.healing.rules", want.Spec.Healing.Rules))
}

// storedSpecs are the spec of a job, the one that it is moving with, and the earlier one that want goes back to.
func (s *Service) storedSpecs(j store.Job, want flink.Spec) []flink.Spec {
	specs := []flink.Spec{j.Spec}
	if j.Move != nil && j.Move.Spec != nil {
		specs = append(specs, *j.Move.Spec)
	}
	var earlier []flink.Spec
	history, _ := s.store.SpecHistory(j.UID) // an unreadable version excuses nothing
	for _, v := range history {
		earlier = append(earlier, v.Spec)
	}
	for _, v := range []*flink.Version{j.Fallback.Good, j.Fallback.Running} {
		if v != nil {
			earlier = append(earlier, v.Spec)
		}
	}
	for _, spec := range earlier {
		spec.StateStorage = want.StateStorage // a rollback keeps that of a move
		if flink.SameRunAsWritten(spec, want) && spec.Healing.Equal(want.Healing) {
			return append(specs, spec)
		}
	}
	return specs
}
