package kube

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// diskCharges is what the disks of some pods take of a quota, by the names that a quota can have for it. Without a storage class
// they are ephemeral storage.
func diskCharges(pods int64, size resource.Quantity, storageClass string) corev1.ResourceList {
	count, bytes := *resource.NewQuantity(pods, resource.DecimalSI), size
	bytes.Mul(pods)
	if storageClass == "" {
		return corev1.ResourceList{
			corev1.ResourceEphemeralStorage: bytes, corev1.ResourceRequestsEphemeralStorage: bytes, corev1.ResourceLimitsEphemeralStorage: bytes,
		}
	}
	ofClass := corev1.ResourceName(storageClass + ".storageclass.storage.k8s.io/")
	return corev1.ResourceList{
		corev1.ResourceRequestsStorage: bytes, ofClass + corev1.ResourceRequestsStorage: bytes,
		corev1.ResourcePersistentVolumeClaims: count, ofClass + corev1.ResourcePersistentVolumeClaims: count,
		"count/" + corev1.ResourcePersistentVolumeClaims: count,
	}
}

// shortage is a resource of which a quota has too little left.
type shortage struct {
	quota            *corev1.ResourceQuota
	resource         corev1.ResourceName
	need, left, hard resource.Quantity
}

// exceedsQuota reports whether the end of other runs would not help.
func (s shortage) exceedsQuota() bool { return s.need.Cmp(s.hard) > 0 }

func (s shortage) String() string {
	return fmt.Sprintf("%s of %s, and resource quota %s of namespace %s has %s of %s left",
		&s.need, s.resource, s.quota.Name, s.quota.Namespace, &s.left, &s.hard)
}

// shortageOf finds a quota without room for some charges; one that can never hold them comes first.
func shortageOf(quotas []*corev1.ResourceQuota, charges corev1.ResourceList) (found shortage, isShort bool) {
	for _, q := range quotas {
		for _, name := range slices.Sorted(maps.Keys(charges)) {
			hard, limits := q.Spec.Hard[name]
			s := shortage{quota: q, resource: name, need: charges[name], left: hard, hard: hard}
			s.left.Sub(q.Status.Used[name])
			if !limits || !countsOurPods(q) || s.need.Cmp(s.left) <= 0 {
				continue
			}
			if found, isShort = s, true; s.exceedsQuota() {
				return found, true
			}
		}
	}
	return found, isShort
}

// admitDisks refuses a run whose disks a quota cannot hold. One that can never fit must not make the run before it stop.
func admitDisks(quotas []*corev1.ResourceQuota, disk render.Disk, spec flink.Spec) error {
	size := disk.Size(spec)
	if size.IsZero() {
		return nil
	}
	s, isShort := shortageOf(quotas, diskCharges(int64(spec.TaskManagers()+spec.Spares()), size, disk.StorageClass))
	switch {
	case !isShort:
		return nil
	case s.exceedsQuota():
		return refuse(flink.RefusedPlace, "%s: %q: the TaskManagers need %s: lower the size or the parallelism, or ask the cluster's owner to raise the quota",
			flink.FieldTaskManagerDisk, disk.Disks().Of(spec), s)
	}
	return refuse(flink.RefusedNoRoom, "the disks of the run need %s", s)
}

// lacksClaim reports whether the scheduler waits for a claim of the pod to be created.
func lacksClaim(p *corev1.Pod) bool {
	c := condition(p, corev1.PodScheduled)
	return p.DeletionTimestamp == nil && c != nil && strings.Contains(c.Message, "waiting for ephemeral volume controller to create")
}

// explainClaims says of the processes whose claims a quota refuses that they wait for room. Their pods do not tell.
func explainClaims(quotas func() []*corev1.ResourceQuota, pods []*corev1.Pod, procs []flink.Process) {
	for i := range procs {
		at := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Name == procs[i].ID })
		if at < 0 || !lacksClaim(pods[at]) {
			continue
		}
		if short, isShort := shortageOf(quotas(), claimCharges(pods[at].Spec)); isShort {
			procs[i].WaitingReason, procs[i].WantsRoom = flink.WaitsForQuota, !short.exceedsQuota()
			procs[i].Waiting = limited("its volume cannot be created: it needs " + short.String())
		}
	}
}

// claimCharges is what the claims that are created for a pod take of a quota.
func claimCharges(pod corev1.PodSpec) corev1.ResourceList {
	all := corev1.ResourceList{}
	for _, v := range pod.Volumes {
		if v.Ephemeral == nil || v.Ephemeral.VolumeClaimTemplate.Spec.StorageClassName == nil {
			continue
		}
		claim := v.Ephemeral.VolumeClaimTemplate.Spec
		for name, amount := range diskCharges(1, *claim.Resources.Requests.Storage(), *claim.StorageClassName) {
			amount.Add(all[name])
			all[name] = amount
		}
	}
	return all
}

// endedAt is when a pod that has ended stopped working; zero: it does not tell.
func endedAt(p *corev1.Pod) time.Time {
	if t := mainStatus(p).State.Terminated; t != nil && !t.FinishedAt.IsZero() {
		return t.FinishedAt.Time
	}
	if c := condition(p, corev1.PodReady); c != nil {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}
