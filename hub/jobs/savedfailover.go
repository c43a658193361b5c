package jobs

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// annotateFailover has an agent keep a job's spec.failover, so that a restored hub gets it back. Orders of jobs that never had one
// stay without. So do those for an agent that cannot fence: it may be too old for annotations.
func (s *Service) annotateFailover(t *store.Txn, clusterUID string, o *flink.Order, f flink.Failover) {
	if s.Decode == nil { // it takes no offers
		return
	}
	canFence, known := s.offers(clusterUID, o.UID, feed.Fences)
	if f != (flink.Failover{}) && canFence && known || s.carries(t, clusterUID, o.UID, recovery.FailoverAnnotation) {
		annotate(o, recovery.FailoverAnnotation, recovery.FailoverText(f))
	}
}

// carries reports whether the order that a cluster has so far has an annotation.
func (s *Service) carries(t *store.Txn, clusterUID, uid, annotation string) bool {
	row, told := t.Order(clusterUID, uid)
	if !told {
		return false
	}
	last, err := s.Decode(row.Body)
	return err == nil && last.Annotations[annotation] != ""
}
