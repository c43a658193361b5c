package kube

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
)

// Indexes of watches. The key of both is the name of a shared jar's ConfigMap.
const (
	bySharedJar = "shared jar" // that ConfigMap
	byNamedJar  = "named jar"  // the anchors and Deployments that name it
)

func isSharedJar(o metav1.Object) bool { return o.GetLabels()[render.LabelJar] != "" }

func jarIndex(names func(any) []string) func(any) ([]string, error) {
	return func(o any) ([]string, error) { return names(o), nil }
}

func nameIfSharedJar(o any) []string {
	if cm, ok := o.(*corev1.ConfigMap); ok && isSharedJar(cm) {
		return []string{cm.Name}
	}
	return nil
}

// jarsNamedBy lists the ConfigMaps that an object keeps from being collected. An anchor counts without its seal, since it may be
// another agent's. Deployments count too, since their anchor may have lost its labels or been replaced.
func jarsNamedBy(o any) []string {
	var names []string
	switch o := o.(type) {
	case *corev1.ConfigMap:
		for _, jar := range render.SharedJarsOf(o) {
			names = append(names, jar.Name())
		}
	case *appsv1.Deployment:
		if o.DeletionTimestamp == nil {
			names = projectedConfigMaps(o.Spec.Template.Spec.Volumes)
		}
	}
	return names
}

func projectedConfigMaps(volumes []corev1.Volume) []string {
	var names []string
	for _, volume := range volumes {
		if volume.Projected == nil {
			continue
		}
		for _, source := range volume.Projected.Sources {
			if source.ConfigMap != nil {
				names = append(names, source.ConfigMap.Name)
			}
		}
	}
	return names
}

// showsUnusedJar reports whether the watches show a shared jar that no run names.
func (s *space) showsUnusedJar() bool {
	return slices.ContainsFunc(s.anchors.GetIndexer().ListIndexFuncValues(bySharedJar), func(name string) bool {
		if _, meta, ok := s.live("ConfigMap", name); !ok || meta.GetDeletionTimestamp() != nil {
			return false
		}
		return len(indexed[*corev1.ConfigMap](s.anchors, byNamedJar, name)) == 0 &&
			len(indexed[*appsv1.Deployment](s.deployments, byNamedJar, name)) == 0
	})
}

// collectJars deletes the shared jars that no run names, if the watches show one. A failure holds up no job: the next pass of
// any job tries again.
func (r *Runtime) collectJars(ctx context.Context, s *space) {
	if !s.showsUnusedJar() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	if !s.jarsMu.TryLock() { // a write of jars can be slow, and each pass of each job comes here
		return
	}
	defer s.jarsMu.Unlock()
	if !s.showsUnusedJar() { // another job's pass came first
		return
	}
	if err := r.deleteUnusedJars(ctx, s); err != nil {
		r.log.Warn("cannot delete unused jars", "namespace", s.namespace, "err", err)
	}
}

// deleteUnusedJars returns when the watches no longer show what it deleted. So a run that waits for jarsMu creates its jar again.
// A run that another agent starts meanwhile sees drift, and that agent has the jar to restore it.
func (r *Runtime) deleteUnusedJars(ctx context.Context, s *space) error {
	unused, err := r.unusedJars(ctx, s)
	if err != nil {
		return err
	}
	for _, cm := range unused {
		err := r.client.CoreV1().ConfigMaps(s.namespace).Delete(ctx, cm.Name, precisely(cm, metav1.DeletePropagationBackground))
		if err != nil && !over(err) {
			return fmt.Errorf("delete ConfigMap %s: %w", cm.Name, err)
		}
		r.await(ctx, seenLimit, func() bool {
			_, meta, ok := s.live("ConfigMap", cm.Name)
			return !ok || meta.GetUID() != cm.UID
		})
	}
	return nil
}

// unusedJars asks the API server itself, since nobody can restore the jar of another version.
func (r *Runtime) unusedJars(ctx context.Context, s *space) ([]*corev1.ConfigMap, error) {
	configMaps, err := listConfigMaps(ctx, r.client, s.namespace, selectNoRunJars)
	if err != nil {
		return nil, err
	}
	deployments, err := r.client.AppsV1().Deployments(s.namespace).List(ctx, metav1.ListOptions{LabelSelector: selectOurs})
	if err != nil {
		return nil, fmt.Errorf("list Deployments: %w", err)
	}
	var named []string
	for i := range configMaps.Items {
		named = append(named, jarsNamedBy(&configMaps.Items[i])...)
	}
	for i := range deployments.Items {
		named = append(named, jarsNamedBy(&deployments.Items[i])...)
	}
	return slices.DeleteFunc(pointersTo(configMaps.Items), func(cm *corev1.ConfigMap) bool {
		return !isSharedJar(cm) || slices.Contains(named, cm.Name)
	}), nil
}
