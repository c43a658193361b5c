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
// lease to expire. Flink records a checkpoint only while the lease names it, so a wrong release would cost a restart, not state.
func (r *Runtime) releaseLeases(ctx context.Context) {
	for tick := time.Tick(time.Second); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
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

// orphanedLeases are the leases that no container can hold, and that nobody has renewed for a time: the process of a pod that
// was deleted by force may live on.
func (r *Runtime) orphanedLeases(s *space, silence time.Duration) (orphaned []*corev1.ConfigMap) {
	if s.health() != nil {
		return nil
	}
	for _, o := range s.ha.GetStore().List() {
		cm, ok := o.(*corev1.ConfigMap)
		if !ok {
			continue
		}
		lease := leaseOf(cm)
		if lease.HolderIdentity == "" || lease.AcquireTime.IsZero() || time.Since(r.memo.renewed(time.Now(), cm)) < silence {
			continue
		}
		run, ours := runOf(cm)
		jobManagers := slices.DeleteFunc(each[*corev1.Pod](s.pods, run.UID), func(pod *corev1.Pod) bool {
			of, _ := runOf(pod)
			return of != run || pod.Labels[render.LabelComponent] != render.JobManager
		})
		held := slices.ContainsFunc(jobManagers, func(pod *corev1.Pod) bool { return mayHold(pod, lease.AcquireTime) })
		if ours && len(jobManagers) > 0 && !held {
			orphaned = append(orphaned, cm)
		}
	}
	return orphaned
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
