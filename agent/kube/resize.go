package kube

import (
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// annotationSize has the size of a run that was rescaled, since its anchor cannot change. It is on the Deployment of the
// TaskManagers: one write changes it together with the replicas, and programs of jobs cannot write there.
const annotationSize = "waterwheel.dev/size"

// size is the part of a launch that can change while its run lives.
type size struct {
	Parallelism int32 `json:"parallelism"`
	Slots       int32 `json:"slots"`
	Generation  int32 `json:"generation"`
}

func sizeOf(l flink.Launch) size {
	return size{Parallelism: l.Spec.Parallelism, Slots: l.Spec.Slots, Generation: l.Generation}
}

// resized is the launch of an anchor with the size that its run has now.
func (s *space) resized(recorded flink.Launch) flink.Launch {
	var now size
	if err := json.Unmarshal([]byte(s.sizeText(recorded.Run)), &now); err != nil || now.Parallelism < 1 {
		return recorded
	}
	recorded.Spec.Parallelism, recorded.Spec.Slots, recorded.Generation = now.Parallelism, now.Slots, now.Generation
	return recorded
}

// sizeText is empty for a run that was never rescaled.
func (s *space) sizeText(run flink.Run) string {
	_, meta, ok := s.live("Deployment", render.TaskManagerName(run))
	if !ok {
		return ""
	}
	return meta.GetAnnotations()[annotationSize]
}

// withSize gives the objects that were made for one launch the TaskManagers of another.
func (s *space) withSize(objects []render.Object, recorded, wanted flink.Launch) []render.Object {
	added := wanted.Spec.TaskManagers() - recorded.Spec.TaskManagers()
	asMade := added == 0 && wanted.Spec.Parallelism == recorded.Spec.Parallelism && s.sizeText(recorded.Run) == ""
	if asMade || share.Is(recorded.Run.UID) {
		return objects
	}
	text, err := json.Marshal(sizeOf(wanted))
	if err != nil { // a struct of numbers
		return objects
	}
	objects = slices.Clone(objects)
	for i, o := range objects {
		d, ok := o.(*appsv1.Deployment)
		if !ok || d.Name != render.TaskManagerName(recorded.Run) || d.Spec.Replicas == nil {
			continue
		}
		d = d.DeepCopy()
		*d.Spec.Replicas += added
		d.Annotations[annotationSize] = string(text)
		objects[i] = d
	}
	return objects
}
