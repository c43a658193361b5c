package kube

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

// placeForNewRun lets a new run use idle CPU, unless the owner has decided about CPU limits: by a factor, a quota or a LimitRange.
// When in doubt the limit is the request, which all of these accept.
func (e *ensuring) placeForNewRun(ctx context.Context) render.Place {
	place := e.place
	if place.CPULimitFactor != 0 || slices.ContainsFunc(e.space.resourceQuotas(), countsCPULimits) {
		return place
	}
	ranges, err := e.client.CoreV1().LimitRanges(place.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		e.log.Warn("cannot list LimitRanges: the run's CPU limits are its requests, so it starts slowly", "namespace", place.Namespace, "err", err)
		return place
	}
	place.CPUBurst = !slices.ContainsFunc(ranges.Items, boundsCPULimits)
	place.MayLowerCPU = place.CPUBurst && !slices.ContainsFunc(ranges.Items, hasLeastCPU)
	return place
}

// countsCPULimits ignores the quota's scopes: a pod template may bring pods into them.
func countsCPULimits(q *corev1.ResourceQuota) bool {
	_, counts := q.Spec.Hard[corev1.ResourceLimitsCPU]
	return counts
}

func boundsCPULimits(r corev1.LimitRange) bool {
	for _, item := range r.Spec.Limits {
		for _, bounds := range []corev1.ResourceList{item.Max, item.Default, item.MaxLimitRequestRatio} {
			if _, has := bounds[corev1.ResourceCPU]; has {
				return true
			}
		}
	}
	return false
}
