package jobs

import (
	"maps"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// annotateMinCPU tells an agent a job's spec.minCpu. It stays out of the spec, so that older agents take the order.
func (s *Service) annotateMinCPU(t *store.Txn, clusterUID string, o *flink.Order, spec flink.Spec) {
	applies := spec.MinCPU != "" && spec.Optimizes() && spec.ShareWith == ""
	if !applies || o.Deleted || !s.takesDefault(t, clusterUID, o.UID, flink.MinCPUAnnotation) {
		return
	}
	annotations := map[string]string{flink.MinCPUAnnotation: spec.MinCPU}
	maps.Copy(annotations, o.Annotations)
	o.Annotations = annotations
}
