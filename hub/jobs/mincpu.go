package jobs

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// annotateMinCPU tells an agent a job's spec.minCpu. It stays out of the spec, so that older agents take the order.
func (s *Service) annotateMinCPU(t *store.Txn, clusterUID string, o *flink.Order, spec flink.Spec) {
	applies := spec.MinCPU != "" && spec.Optimizes() && spec.ShareWith == ""
	if !applies || o.Deleted {
		return
	}
	keepsHistories, isKnown := s.offers(clusterUID, o.UID, feed.Histories) // such an agent takes annotations
	if isTaken := keepsHistories && isKnown || s.takesDefault(t, clusterUID, o.UID, flink.MinCPUAnnotation); !isTaken {
		return
	}
	annotate(o, flink.MinCPUAnnotation, spec.MinCPU)
}
