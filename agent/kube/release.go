package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// releaseLeases frees the lease of each JobManager that has ended, until ctx ends. Its successor then need not wait for the
// lease to expire. A JobManager that finds another holder stops its job, so a wrong release would cost a restart.
func (r *Runtime) releaseLeases(ctx context.Context) {
	for tick := time.Tick(time.Second); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		case <-r.exited:
		}
		for _, place := range r.cfg.Tenants {
			renewal := cmp.Or(place.Lease.RetryPeriod, config.DefaultLease().RetryPeriod)
			for _, cm := range r.orphanedLeases(r.spaces[place.Namespace], renewal+renewal/2) {
				if err := r.release(ctx, cm); err != nil {
					r.log.Debug("the lease of an ended JobManager is left to expire", "configMap", cm.Name, telemetry.Err(err))
				}
			}
		}
	}
}

// noteExit has the leases looked at as soon as the end of a JobManager's container is reported.
func (r *Runtime) noteExit(o metav1.Object) {
	if pod, ok := o.(*corev1.Pod); ok && isJobManager(pod) && terminated(mainStatus(pod)) != nil {
		select {
		case r.exited <- struct{}{}:
		default:
		}
	}
}

// orphanedLeases are the leases whose holders have ended.
func (r *Runtime) orphanedLeases(s *space, silence time.Duration) (orphaned []*corev1.ConfigMap) {
	if s.health() != nil {
		return nil
	}
	for _, o := range s.ha.GetStore().List() {
		cm, ok := o.(*corev1.ConfigMap)
		if !ok {
			continue
		}
		run, ours := runOf(cm)
		if !ours || cm.Name != render.LeaderConfigMap(run) {
			continue
		}
		jobManagers := slices.DeleteFunc(each[*corev1.Pod](s.pods, run.UID), func(pod *corev1.Pod) bool {
			of, _ := runOf(pod)
			return of != run || !isJobManager(pod)
		})
		isOverdue := time.Since(r.memo.renewed(time.Now(), cm)) >= silence
		if isOrphaned(cm, jobManagers, isOverdue) {
			orphaned = append(orphaned, cm)
		}
	}
	return orphaned
}

// isOrphaned reports whether the holder of a lease has ended. Without a report of that end, a renewal must be overdue too: the
// process of a pod that was deleted by force may live on.
func isOrphaned(cm *corev1.ConfigMap, jobManagers []*corev1.Pod, isOverdue bool) bool {
	lease, announced := leaseOf(cm), announcedAddress(cm)
	if lease.HolderIdentity == "" || lease.AcquireTime.IsZero() || isRevoked(cm) {
		return false
	}
	isHeld := false
	for _, pod := range jobManagers {
		isAnnounced := hasAddress(pod, announced)
		if isAnnounced && endedAsHolder(pod, lease) {
			return true
		}
		isStandby := announced.IsValid() && !isAnnounced
		isHeld = isHeld || !isStandby && mayHold(pod, lease.AcquireTime)
	}
	return isOverdue && len(jobManagers) > 0 && !isHeld
}

// endedAsHolder reports whether a lease was acquired and last renewed within the life of a pod's container that has ended.
func endedAsHolder(pod *corev1.Pod, lease leaderRecord) bool {
	end := terminated(mainStatus(pod))
	if end == nil {
		return false
	}
	endedBy := end.FinishedAt.Add(time.Second) // Kubernetes drops the fraction
	return !lease.AcquireTime.Before(end.StartedAt.Time) && lease.AcquireTime.Before(end.FinishedAt.Time) && lease.RenewTime.Before(endedBy)
}

// mayHold reports whether a JobManager's pod may run the process that acquired a lease at a time. That includes a process
// which its status does not show yet.
func mayHold(pod *corev1.Pod, acquired time.Time) bool {
	earliestStart := pod.CreationTimestamp
	for _, c := range pod.Status.ContainerStatuses {
		switch ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated); {
		case c.Name != render.JobManager:
		case c.State.Running != nil:
			earliestStart = c.State.Running.StartedAt
		case ended != nil:
			earliestStart = ended.FinishedAt
		}
	}
	return !earliestStart.After(acquired)
}

// release empties the holder, as a JobManager does at an orderly end. It fails if the ConfigMap has changed meanwhile.
func (r *Runtime) release(ctx context.Context, cm *corev1.ConfigMap) error {
	var record map[string]json.RawMessage
	if err := json.Unmarshal([]byte(cm.Annotations[leaderAnnotation]), &record); err != nil {
		return err
	}
	record["holderIdentity"] = json.RawMessage(`""`)
	free, err := json.Marshal(record)
	if err != nil {
		return err
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"resourceVersion": cm.ResourceVersion, "annotations": map[string]string{leaderAnnotation: string(free)},
	}})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, silentLimit)
	defer cancel()
	_, err = r.client.CoreV1().ConfigMaps(cm.Namespace).Patch(ctx, cm.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: Manager})
	if err == nil {
		r.log.Info("released the lease of a JobManager that has ended", "configMap", cm.Name, "namespace", cm.Namespace)
	}
	return err
}
