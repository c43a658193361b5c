package jobs

import (
	"maps"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// newJobKeeps is how many snapshots a new job keeps if its spec does not say.
const newJobKeeps = 5

// defaultKeepAnnotation is on an order whose spec.snapshots.keep is not the user's. Agents only keep it, for a restored hub.
const defaultKeepAnnotation = "waterwheel.dev/default-keep"

// fillKeep puts the job's default into an order whose spec would keep all snapshots. So agents that know no such default follow
// it too. The oldest ones would refuse the order, and get none.
func (s *Service) fillKeep(t *store.Txn, clusterUID string, o *flink.Order, keep int32) {
	if s.Decode == nil { // it cannot read its own orders
		return
	}
	if _, all := o.Spec.Snapshots.Kept(); !all || keep == 0 || o.Deleted {
		return
	}
	if takes, known := s.offers(clusterUID, o.UID, feed.Fences); !takes || !known && !s.carries(t, clusterUID, o.UID, defaultKeepAnnotation) {
		return
	}
	annotations := map[string]string{defaultKeepAnnotation: strconv.Itoa(int(keep))}
	maps.Copy(annotations, o.Annotations)
	o.Spec.Snapshots.Keep, o.Annotations = keep, annotations
}

// adoptKeep undoes fillKeep for a job that was rebuilt from its order.
func adoptKeep(j *store.Job, o flink.Order) {
	if o.Annotations[defaultKeepAnnotation] != "" {
		j.DefaultKeep, j.Spec.Snapshots.Keep = o.Spec.Snapshots.Keep, 0
	}
}
