package render

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
)

// Jars holds the agent's jars that a run needs, named JarsName(run) and owned by its anchor. They have a ConfigMap of their
// own because Kubernetes allows one 1 MiB, and the anchor has parts of a spec up to three times.
func Jars(l flink.Launch, p Place, anchor *corev1.ConfigMap) *corev1.ConfigMap {
	r := rendering{launch: l, place: p, names: names(Name(l.Run))}
	jars := &corev1.ConfigMap{
		TypeMeta: typeMeta("v1", "ConfigMap"), ObjectMeta: r.meta(r.names.jars(), JobManager),
		Immutable: new(true), BinaryData: r.ownJars(),
	}
	own(jars, anchor.Name, anchor.UID)
	return jars
}

// NeedsJars reports whether the pods of an anchor's run mount Jars. An older agent's anchor holds the jars itself, or has none.
func NeedsJars(anchor *corev1.ConfigMap) bool {
	_, needs := anchor.Data[keyJars]
	return needs
}

// ownJars are the launcher and the jar that stands for the program, by their names.
func (r *rendering) ownJars() map[string][]byte {
	jars := map[string][]byte{launcher.FileName: launcher.Jar}
	if own, name := r.ownJar(); name != "" {
		jars[name] = own
	}
	return jars
}

// launcherVolume has the mains of both components, and what the JobManager needs to run the program.
func (r *rendering) launcherVolume() corev1.Volume {
	return configMapVolume(volumeLauncher, r.names.jars(), slices.Sorted(maps.Keys(r.ownJars()))...)
}
