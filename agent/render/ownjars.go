package render

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Jars is the ConfigMap JarsName(run) of a run that NeedsJars, filled with this agent's jars and owned by the anchor. It takes
// the place of one that was deleted. New runs mount a ConfigMap for each SharedJar instead.
func Jars(l flink.Launch, p Place, anchor *corev1.ConfigMap) *corev1.ConfigMap {
	r := rendering{launch: l, place: p, names: names(Name(l.Run))}
	jars := &corev1.ConfigMap{
		TypeMeta: typeMeta("v1", "ConfigMap"), ObjectMeta: r.meta(r.names.jars(), JobManager),
		Immutable: new(true), BinaryData: map[string][]byte{},
	}
	for _, jar := range r.ownJars() {
		jars.BinaryData[jar.File] = jar.content
	}
	own(jars, anchor.Name, anchor.UID)
	return jars
}

// NeedsJars reports whether the pods of an anchor's run mount Jars, as those of some older agents do.
func NeedsJars(anchor *corev1.ConfigMap) bool {
	_, needs := anchor.Data[keyJars]
	return needs
}
