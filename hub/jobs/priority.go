package jobs

import (
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// annotatePriority tells an agent a job's spec.priority, for the drain of a node. It stays out of the spec, so that older agents
// take the order.
func (s *Service) annotatePriority(t *store.Txn, clusterUID string, o *flink.Order, priority int32) {
	if priority == 0 || o.Deleted || !s.takesDefault(t, clusterUID, o.UID, flink.PriorityAnnotation) {
		return
	}
	annotate(o, flink.PriorityAnnotation, strconv.Itoa(int(priority)))
}
