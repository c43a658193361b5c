package kube

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// jarFault is a ConfigMap from which new pods of a run cannot get the agent's jars.
type jarFault struct {
	words  string            // for people
	repair *corev1.ConfigMap // nil: this agent cannot restore it, so the jar is lost
	shared render.SharedJar  // zero: the ConfigMap is RUN-jars
}

// jarFaults compares what an anchor names with what the watches show. The caller has checked the anchor's seal.
func (s *space) jarFaults(anchor *corev1.ConfigMap, l flink.Launch, place render.Place) []jarFault {
	var faults []jarFault
	for _, jar := range render.SharedJarsOf(anchor) {
		how := " is missing"
		o, _, _ := s.live("ConfigMap", jar.Name())
		if cm, exists := o.(*corev1.ConfigMap); exists {
			if heldJar(cm, jar) {
				continue
			}
			how = " has other content"
		}
		faults = append(faults, jarFault{words: "ConfigMap " + jar.Name() + how, repair: jar.ConfigMap(s.namespace), shared: jar})
	}
	name := render.JarsName(l.Run)
	if _, _, exists := s.live("ConfigMap", name); !exists && render.NeedsJars(anchor) {
		fault := jarFault{words: "ConfigMap " + name + " is missing"}
		if jars := render.Jars(l, place, anchor); fitsConfigMap(jars.BinaryData) {
			fault.repair = jars
		}
		faults = append(faults, fault)
	}
	return faults
}

func fitsConfigMap(files map[string][]byte) bool {
	size := 0
	for _, content := range files {
		size += len(content)
	}
	return size <= corev1.MaxSecretSize // the limit of ConfigMaps too
}

// observeJars reports as drift what Ensure can restore. A lost jar is no drift: it harms only the pods that have not copied it.
func (r *Runtime) observeJars(s *space, x *seen, o *flink.RunObserved) {
	if o.Launch == nil || x.anchor.DeletionTimestamp != nil {
		return
	}
	for _, fault := range s.jarFaults(x.anchor, *o.Launch, r.cfg.Tenants[o.Launch.Tenant]) {
		if fault.repair != nil {
			o.Drift = append(o.Drift, fault.words)
			continue
		}
		for _, process := range slices.Concat([]*flink.Process{&o.JobManager}, pointersTo(o.Standbys), pointersTo(o.TaskManagers)) {
			if x.cannotInitialize(*process) {
				process.WaitingReason = flink.WaitsForLostJar
				process.Waiting = fault.words + ", and this version of the agent cannot restore it"
			}
		}
	}
}

// cannotInitialize reports whether the pod of a process has a node, and does not get through its init containers. A pod without
// a reason to wait may yet start: its node may have a copy of the ConfigMap.
func (x *seen) cannotInitialize(process flink.Process) bool {
	if process.Waiting == "" || process.Terminating {
		return false
	}
	return slices.ContainsFunc(x.pods, func(p *corev1.Pod) bool {
		initialized := condition(p, corev1.PodInitialized)
		return p.Name == process.ID && initialized != nil && initialized.Status == corev1.ConditionFalse
	})
}

// ensureJars creates or repairs the ConfigMaps of a run's jars. The anchor exists already, so collectJars leaves them.
func (e *ensuring) ensureJars(ctx context.Context, anchor *corev1.ConfigMap) error {
	e.space.jarsMu.Lock()
	defer e.space.jarsMu.Unlock()
	for _, fault := range e.space.jarFaults(anchor, e.launch, e.place) {
		var err error
		switch {
		case fault.repair == nil: // see observeJars
		case fault.shared == render.SharedJar{}:
			err = e.put(ctx, fault.repair)
		default:
			err = e.putSharedJar(ctx, fault.shared, fault.repair)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// putSharedJar asks the API server first: the watches may lag, and they show no ConfigMap without our labels.
func (e *ensuring) putSharedJar(ctx context.Context, jar render.SharedJar, want *corev1.ConfigMap) error {
	configMaps := e.client.CoreV1().ConfigMaps(want.Namespace)
	found, err := configMaps.Get(ctx, want.Name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
	case err != nil:
		return fmt.Errorf("read %s: %w", title(want), err)
	case render.SharedJarOf(jar.File, found.BinaryData[jar.File]) == jar && isWatchedWhole(found):
		e.awaitVersion(ctx, "ConfigMap", want.Name, found.ResourceVersion)
		return nil
	default: // it may be immutable
		e.log.Warn("replacing a ConfigMap of the agent's jars that was changed", "name", want.Name, "namespace", want.Namespace)
		if err := configMaps.Delete(ctx, want.Name, precisely(found, metav1.DeletePropagationBackground)); err != nil && !over(err) {
			return fmt.Errorf("delete %s: %w", title(want), err)
		}
	}
	made, err := configMaps.Create(ctx, want, metav1.CreateOptions{FieldManager: Manager})
	if apierrors.IsAlreadyExists(err) { // another agent was faster; if its content is wrong, that is seen as drift
		return nil
	}
	if err != nil {
		return written(want, want.Namespace, err)
	}
	e.awaitVersion(ctx, "ConfigMap", want.Name, made.ResourceVersion)
	return nil
}

// wakeUsersOfJar wakes the jobs whose anchors name a ConfigMap.
func (r *Runtime) wakeUsersOfJar(cm *corev1.ConfigMap) {
	s := r.spaces[cm.Namespace]
	if s == nil {
		return
	}
	for _, anchor := range indexed[*corev1.ConfigMap](s.anchors, byNamedJar, cm.Name) {
		if run, ok := runOf(anchor); ok {
			r.wake.call(run.UID)
		}
	}
}
