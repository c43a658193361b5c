package jobs

import "github.com/waterwheel-io/waterwheel/flink"

// withDefaults fills in what an applied spec leaves open. An existing job keeps the sizes of an earlier release: those of its spec, of
// the one that it is moving with, or of the one that runs in place of a refused spec.
func (s *Service) withDefaults(want flink.Job) flink.Spec {
	view := s.store.View()
	have, exists := view.JobByName(want.Tenant, want.Name)
	if !exists {
		return flink.Default(flink.WithDefaultMinCPU(want.Spec))
	}
	if have.Spec.MinCPU != "" {
		want.Spec = flink.WithDefaultMinCPU(want.Spec)
	}
	stored := []flink.Spec{have.Spec}
	if have.Move != nil && have.Move.Spec != nil {
		stored = append(stored, *have.Move.Spec)
	}
	holder, _ := view.Assignment(have.UID)
	if f := s.store.Reported(have, holder.ClusterUID).Fallback; f.IsRefused() {
		stored = append(stored, f.Running.Spec)
	}
	return flink.DefaultEdit(want.Spec, stored)
}
