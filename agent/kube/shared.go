package kube

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// Join implements the Place of agent/share. The record of a run's seat is a ConfigMap of its own: there is one for each run,
// and what it says does not change.
func (r *Runtime) Join(ctx context.Context, shared flink.Run, l flink.Launch) (flink.Member, error) {
	place, ok := r.place(l.Tenant)
	if !ok {
		return flink.Member{}, homeless(l.Tenant)
	}
	m, err := render.Seat(l, shared, place)
	if err != nil {
		return flink.Member{}, err
	}
	cm, err := render.SeatRecord(m, place)
	if err != nil {
		return flink.Member{}, err
	}
	if cm.Data[keySeal], err = r.sealOf(ctx, cm); err != nil {
		return flink.Member{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	_, err = r.client.CoreV1().ConfigMaps(place.Namespace).Create(ctx, cm, metav1.CreateOptions{FieldManager: Manager})
	if apierrors.IsAlreadyExists(err) { // of a try that was not answered: it may name another Flink
		if err = r.Leave(ctx, m); err == nil {
			err = errors.New("an older record of it was removed: trying again")
		}
	}
	if err != nil {
		return flink.Member{}, written(cm, place.Namespace, err)
	}
	return m, nil
}

// Leave implements the Place of agent/share.
func (r *Runtime) Leave(ctx context.Context, m flink.Member) error {
	place, ok := r.place(m.Launch.Tenant)
	if !ok {
		return homeless(m.Launch.Tenant)
	}
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	seats := r.client.CoreV1().ConfigMaps(place.Namespace)
	cm, err := seats.Get(ctx, render.SeatName(m.Launch.Run), metav1.GetOptions{})
	if err == nil {
		err = seats.Delete(ctx, cm.Name, precisely(cm, metav1.DeletePropagationBackground))
	}
	if err != nil && !over(err) {
		return fmt.Errorf("delete ConfigMap %s: %w", render.SeatName(m.Launch.Run), err)
	}
	return nil
}

// Members implements the Place of agent/share. It asks the API server itself: an agent that has just started watches nothing
// yet. A record that somebody else wrote or changed does not count: its run is gone then, and its job starts again.
func (r *Runtime) Members(ctx context.Context) ([]flink.Member, error) {
	var all []flink.Member
	for _, namespace := range slices.Sorted(maps.Keys(r.spaces)) {
		list, err := listConfigMaps(ctx, r.client, namespace, selectNoRunJars)
		if err != nil {
			return nil, err
		}
		for i := range list.Items {
			m, ok, err := r.seatOf(ctx, &list.Items[i])
			if err != nil {
				return nil, err
			}
			if ok {
				all = append(all, m)
			}
		}
	}
	return all, nil
}

func (r *Runtime) seatOf(ctx context.Context, cm *corev1.ConfigMap) (flink.Member, bool, error) {
	m, is, why := render.SeatOf(cm)
	if !is {
		return flink.Member{}, false, nil
	}
	if why == nil {
		var err error
		if why, err = r.sealed(ctx, cm); err != nil {
			return flink.Member{}, false, err
		}
	}
	if why != nil {
		r.log.Warn("the record of a run in a shared Flink cannot be believed", "err", why)
	}
	return m, why == nil, nil
}

// Shared implements the Place of agent/share. Those of another agent are left out.
func (r *Runtime) Shared(context.Context) ([]flink.Run, error) {
	var runs []flink.Run
	others := r.others(nil)
	for _, s := range r.spaces {
		if err := s.health(); err != nil {
			return nil, fmt.Errorf("namespace %s cannot be read: %w", s.namespace, err)
		}
		for _, x := range s.living() {
			if share.Is(x.run.UID) && !others.have(s, x.run) {
				runs = append(runs, x.run)
			}
		}
	}
	return runs, nil
}

// sized has the TaskManagers of a shared Flink be as many as it needs now: its anchor knows how many it began with. Kubernetes
// would end any of them, so they never get fewer.
func (s *space) sized(objects []render.Object, run flink.Run, needs int32) []render.Object {
	if !share.Is(run.UID) {
		return objects
	}
	objects = slices.Clone(objects)
	for i, o := range objects {
		d, ok := o.(*appsv1.Deployment)
		if !ok || d.Name != render.TaskManagerName(run) {
			continue
		}
		d = d.DeepCopy()
		if o, _, ok := s.live("Deployment", d.Name); ok {
			if live, ok := o.(*appsv1.Deployment); ok && live.Spec.Replicas != nil {
				needs = max(needs, *live.Spec.Replicas)
			}
		}
		if needs > 0 {
			d.Spec.Replicas = &needs
		}
		objects[i] = d
	}
	return objects
}

// madeFor reports whether an anchor that records one spec was made for another. Its run may have been rescaled since.
func madeFor(recorded, asked flink.Spec) bool {
	recorded.Parallelism = asked.Parallelism
	return flink.SameRun(recorded, asked)
}
