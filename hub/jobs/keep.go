package jobs

import (
	"cmp"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// newJobKeeps is how many snapshots a new job keeps if its spec does not say.
const newJobKeeps = 5

// newJobRenews is how often a new job renews its independent snapshot if its spec does not say.
const newJobRenews = "24h"

// defaultKeepAnnotation is on an order whose spec.snapshots.keep is not the user's. Agents only keep it, for a restored hub.
const defaultKeepAnnotation = "waterwheel.dev/default-keep"

// fillKeep puts the job's default into an order whose spec would keep all snapshots. So agents that know no such default follow
// it too. The oldest ones would refuse the order, and get none.
func (s *Service) fillKeep(t *store.Txn, clusterUID string, o *flink.Order, keep int32) {
	if _, all := o.Spec.Snapshots.Kept(); !all || keep == 0 || o.Deleted {
		return
	}
	if !s.takesDefault(t, clusterUID, o.UID, defaultKeepAnnotation) {
		return
	}
	annotate(o, defaultKeepAnnotation, strconv.Itoa(int(keep)))
	o.Spec.Snapshots.Keep = keep
}

// annotateIndependent adds the job's default for its independent snapshot to an order. It stays out of the spec, so that the
// manifest is unchanged, and older agents take the order.
func (s *Service) annotateIndependent(t *store.Txn, clusterUID string, o *flink.Order, every string) {
	if every == "" || o.Deleted || !s.takesDefault(t, clusterUID, o.UID, flink.IndependentAnnotation) {
		return
	}
	annotate(o, flink.IndependentAnnotation, every)
}

// takesDefault reports whether a cluster's agent is known to accept an order with the annotation of a default.
func (s *Service) takesDefault(t *store.Txn, clusterUID, jobUID, annotation string) bool {
	if s.Decode == nil { // it cannot read its own orders
		return false
	}
	takes, known := s.offers(clusterUID, jobUID, feed.Fences)
	return takes && (known || s.carries(t, clusterUID, jobUID, annotation))
}

// adoptKeep undoes fillKeep and annotateIndependent for a job that was rebuilt from its order.
func adoptKeep(j *store.Job, o flink.Order) {
	j.DefaultIndependent = cmp.Or(o.Annotations[flink.IndependentAnnotation], j.DefaultIndependent)
	if o.Annotations[defaultKeepAnnotation] != "" {
		j.DefaultKeep, j.Spec.Snapshots.Keep = o.Spec.Snapshots.Keep, 0
	}
}
