package jobs

import (
	"maps"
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
	annotations := map[string]string{flink.PriorityAnnotation: strconv.Itoa(int(priority))}
	maps.Copy(annotations, o.Annotations)
	o.Annotations = annotations
}
