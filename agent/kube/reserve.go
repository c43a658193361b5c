package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// Why the reservation of a run is not lowered.
const (
	cpuHasQuota  = "a resource quota counts the namespace's requests of CPU, and could refuse to give it back"
	cpuIsFixed   = "the run began without spec.minCpu, or the cluster has a LimitRange for CPU, a quota for it or a cpuLimitFactor"
	cpuIsOthers  = "something else in the cluster sets the CPU of its pods"
	cpuIsRefused = "Kubernetes does not resize its pods. That needs version 1.33, and the agent's permission for pods/resize, by flink.resizePods of its chart: "
)

// refusalLasts is how long a refused resize is not tried again.
const refusalLasts = time.Hour

// resizeRefusals has Kubernetes' last refusal to resize a pod, by job. The zero value is ready, and all of it can be lost.
type resizeRefusals struct {
	mu sync.Mutex
	of map[string]resizeRefusal
}

type resizeRefusal struct {
	at    time.Time
	words string
}

func (r *resizeRefusals) put(uid, words string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fresh := map[string]resizeRefusal{uid: {time.Now(), words}}
	for other, refusal := range r.of {
		if other != uid && time.Since(refusal.at) < refusalLasts {
			fresh[other] = refusal
		}
	}
	r.of = fresh
}

func (r *resizeRefusals) find(uid string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if refusal := r.of[uid]; time.Since(refusal.at) < refusalLasts {
		return refusal.words
	}
	return ""
}

// podCPU is the request of Flink's container in a pod, in millicores.
type podCPU struct {
	pod                  *corev1.Pod
	now, least, declared int64
}

// isOurs is false if admission or another controller has set the request, or would restart the container for a change.
func (c podCPU) isOurs() bool {
	restarts := func(p corev1.ContainerResizePolicy) bool {
		return p.ResourceName == corev1.ResourceCPU && p.RestartPolicy == corev1.RestartContainer
	}
	policies := findContainer(c.pod.Spec.Containers, mainContainer(c.pod)).ResizePolicy
	return (c.now == c.declared || c.now == c.least) && !slices.ContainsFunc(policies, restarts)
}

// listCPU has the pods that stay. The request of an init container cannot change, so it is the least, and records that.
func (x *seen) listCPU() (all []podCPU) {
	for _, p := range x.pods {
		d := x.taskManager
		if p.Labels[render.LabelComponent] == render.JobManager {
			d = x.jobManager
		}
		if d == nil || ended(p) || p.DeletionTimestamp != nil {
			continue
		}
		made, main := d.Spec.Template.Spec, mainContainer(p)
		all = append(all, podCPU{
			pod: p, now: requestedCPU(p.Spec.Containers, main),
			least: requestedCPU(made.InitContainers, render.PluginLoader), declared: requestedCPU(made.Containers, main),
		})
	}
	return all
}

func findContainer(all []corev1.Container, name string) corev1.Container {
	if i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == name }); i >= 0 {
		return all[i]
	}
	return corev1.Container{}
}

func requestedCPU(all []corev1.Container, name string) int64 {
	request := findContainer(all, name).Resources.Requests[corev1.ResourceCPU]
	return request.MilliValue()
}

// observeReservation says whether the CPU of a run can be lowered, and raised again.
func (r *Runtime) observeReservation(s *space, x *seen) (can flink.Reservation) {
	pods := x.listCPU()
	if len(pods) == 0 {
		return can
	}
	for _, c := range pods {
		pending := condition(c.pod, corev1.PodResizePending)
		can.IsDeferred = can.IsDeferred || pending != nil && pending.Status == corev1.ConditionTrue
		if c.least < c.declared {
			can.Least = c.least
		}
	}
	switch refusal := r.resizeRefusals.find(x.run.UID); {
	case slices.ContainsFunc(s.resourceQuotas(), countsCPURequests):
		can.Obstacle = cpuHasQuota
	case can.Least == 0:
		can.Obstacle = cpuIsFixed
	case slices.ContainsFunc(pods, func(c podCPU) bool { return !c.isOurs() }):
		can.Obstacle = cpuIsOthers
	case refusal != "":
		can.Obstacle = cpuIsRefused + refusal
	}
	return can
}

// Reserve gives the pods of one run the least CPU, and all other pods of the job that of their spec. lowered may be zero. It
// restarts nothing, and writes nothing where nothing differs.
func (r *Runtime) Reserve(ctx context.Context, uid string, lowered flink.Run) error {
	_, spaces, err := r.settled(uid)
	if err != nil {
		return fmt.Errorf("reserve CPU: %w", err)
	}
	var errs []error
	for _, s := range spaces {
		for _, x := range s.seen(uid) {
			for _, c := range x.listCPU() {
				errs = append(errs, r.resize(ctx, uid, c, x.run == lowered))
			}
		}
	}
	return errors.Join(errs...)
}

func (r *Runtime) resize(ctx context.Context, uid string, c podCPU, isLowered bool) error {
	want := c.declared
	if isLowered {
		want = c.least
	}
	if c.least == 0 || c.now == want || !c.isOurs() {
		return nil
	}
	patch := fmt.Sprintf(`{"spec":{"containers":[{"name":%q,"resources":{"requests":{"cpu":"%dm"}}}]}}`, mainContainer(c.pod), want)
	pods := r.client.CoreV1().Pods(c.pod.Namespace)
	_, err := pods.Patch(ctx, c.pod.Name, types.StrategicMergePatchType, []byte(patch), metav1.PatchOptions{}, "resize")
	isRefused := apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsNotFound(err)
	if isRefused && isLowered { // a raise can also meet a pod that has just gone
		r.resizeRefusals.put(uid, limited(err.Error()))
	}
	if err != nil {
		return fmt.Errorf("resize pod %s: %w", c.pod.Name, err)
	}
	return nil
}

func countsCPURequests(q *corev1.ResourceQuota) bool {
	_, countsRequests := q.Spec.Hard[corev1.ResourceRequestsCPU]
	_, countsCPU := q.Spec.Hard[corev1.ResourceCPU]
	return countsRequests || countsCPU
}

func hasLeastCPU(r corev1.LimitRange) bool {
	return slices.ContainsFunc(r.Spec.Limits, func(item corev1.LimitRangeItem) bool { return !item.Min.Cpu().IsZero() })
}
