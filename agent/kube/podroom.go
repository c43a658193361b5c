package kube

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// podRoom is how many more TaskManagers of a job's newest run fit into the namespace.
func (s *space) podRoom(runs []*seen) flink.PodRoom {
	runs = slices.DeleteFunc(slices.Clone(runs), func(x *seen) bool { return x.taskManager == nil })
	if len(runs) == 0 {
		return flink.PodRoom{}
	}
	quotas := s.resourceQuotas()
	slices.SortFunc(quotas, func(a, b *corev1.ResourceQuota) int { return strings.Compare(a.Name, b.Name) })
	newest := slices.MaxFunc(runs, func(a, b *seen) int { return compareRuns(a.run, b.run) })
	return podRoomOf(quotas, newest.taskManager.Spec.Template.Spec)
}

// podRoomOf is how many more TaskManagers like one the quotas take, by all that they limit but memory.
func podRoomOf(quotas []*corev1.ResourceQuota, taskManager corev1.PodSpec) flink.PodRoom {
	var room flink.PodRoom
	takes := thousandthsOf(taskManager)
	for _, q := range quotas {
		for _, name := range slices.Sorted(maps.Keys(q.Spec.Hard)) {
			if takes[name] == 0 || !countsOurPods(q) {
				continue
			}
			hard, used := q.Spec.Hard[name], q.Status.Used[name]
			free := 1000 * (hard.AsApproximateFloat64() - used.AsApproximateFloat64())
			more := int32(min(max(math.Floor(math.Round(free)/float64(takes[name])), math.MinInt32), math.MaxInt32))
			if room.Limit == "" || more < room.TaskManagers {
				room = flink.PodRoom{Limit: fmt.Sprintf("%s of resource quota %s", name, q.Name), TaskManagers: more}
			}
		}
	}
	return room
}

// thousandthsOf is what a pod takes of a quota, without memory.
func thousandthsOf(p corev1.PodSpec) map[corev1.ResourceName]int64 {
	takes := map[corev1.ResourceName]int64{corev1.ResourcePods: 1000, "count/pods": 1000}
	for _, c := range p.Containers {
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceEphemeralStorage} {
			request, limit := c.Resources.Requests[name], c.Resources.Limits[name]
			takes[name] += request.MilliValue()
			takes["requests."+name] += request.MilliValue()
			takes["limits."+name] += limit.MilliValue()
		}
	}
	for name, amount := range claimCharges(p) {
		takes[name] += amount.MilliValue()
	}
	return takes
}
