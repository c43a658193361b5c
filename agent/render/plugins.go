package render

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// PluginLoader is the init container that checks the launcher, enables Flink's plugins, and writes its class path.
const PluginLoader = "waterwheel-plugins"

const (
	keyPlugins = "enable-plugins.sh"
	pluginsDir = tmpDir + "/waterwheel-plugins"

	keyClassPath  = "class-path.sh"
	classPathFile = tmpDir + "/waterwheel-class-path" // an argument file of Java

	checkedLauncher = tmpDir + "/waterwheel-" + launcher.FileName
)

// loaderScript checks the launcher, and runs both scripts for Flink's container. Its arguments are those of the one for plugins.
func loaderScript() string {
	return checkedCopyScript(launcher.FileName, checkedLauncher) +
		"sh " + confDir + "/" + keyClassPath + " " + checkedLauncher + " >" + classPathFile +
		" && exec sh " + confDir + "/" + keyPlugins + ` "$@"`
}

// enablePlugins adds the PluginLoader to a pod that has its templates: they may name plugins, or bring them in volumes.
// Every pod gets it, since the image's own environment may name plugins too.
func (r *rendering) enablePlugins(pod *corev1.PodSpec) {
	main := &pod.Containers[0]
	like := main.DeepCopy()
	schemes := plugins.Schemes(r.launch, config.StateRoot(r.launch.Spec, r.place.StateRoot), r.place.Settings)
	pod.InitContainers = append(pod.InitContainers, corev1.Container{
		Name: PluginLoader, Image: like.Image, ImagePullPolicy: like.ImagePullPolicy, WorkingDir: like.WorkingDir,
		Command: append([]string{"sh", "-c", loaderScript(), "sh", pluginsDir}, schemes...),
		Env:     pluginVariables(main), EnvFrom: like.EnvFrom,
		VolumeMounts: slices.DeleteFunc(like.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volumeKeys }),
		Resources:    like.Resources, SecurityContext: like.SecurityContext, TerminationMessagePolicy: like.TerminationMessagePolicy,
	})
	for i, e := range main.Env {
		if e.Name == plugins.EnvDir {
			main.Env[i] = corev1.EnvVar{Name: e.Name, Value: pluginsDir}
		}
	}
}

// pluginVariables are those of Flink's container that the scripts read; all of them if one of these or a mount refers to others.
func pluginVariables(c *corev1.Container) []corev1.EnvVar {
	read := slices.DeleteFunc(slices.Clone(c.Env), func(e corev1.EnvVar) bool {
		return e.Name != plugins.EnvNames && !strings.HasPrefix(e.Name, "FLINK_") && !slices.Contains(config.HadoopVariables(), e.Name)
	})
	if slices.ContainsFunc(read, func(e corev1.EnvVar) bool { return strings.Contains(e.Value, "$(") }) ||
		slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.SubPathExpr != "" }) {
		return slices.Clone(c.Env)
	}
	return read
}
