package render_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

func TestThePluginLoaderSeesWhatTemplatesGiveFlink(t *testing.T) {
	o, err := render.Run(launch(func(l *flink.Launch) {
		l.Schemes = []string{"gs"}
		l.Spec.PodTemplate = `{"spec":{"volumes":[{"name":"plugins","emptyDir":{}}],"containers":[{"name":"flink",
			"env":[{"name":"ENABLE_BUILT_IN_PLUGINS","value":"a.jar"},{"name":"FLINK_PLUGINS_DIR","value":"/mine"}],
			"envFrom":[{"configMapRef":{"name":"site"}}],"volumeMounts":[{"name":"plugins","mountPath":"/mine"}]}]}}`
	}), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	if o.ConfigMap.Data["enable-plugins.sh"] != plugins.Script {
		t.Error("the ConfigMap lacks the script")
	}
	mountsOwnPlugins := func(m corev1.VolumeMount) bool { return m.Name == "plugins" && m.MountPath == "/mine" }
	for _, pod := range []*corev1.PodSpec{&o.JobManager.Spec.Template.Spec, &o.TaskManager.Spec.Template.Spec} {
		c := pod.InitContainers[len(pod.InitContainers)-1]
		for what, ok := range map[string]bool{
			"schemes":           slices.Equal(c.Command[5:], []string{"s3", "gs"}),
			"names":             slices.Contains(c.Env, corev1.EnvVar{Name: plugins.EnvNames, Value: "a.jar"}),
			"source":            slices.Contains(c.Env, corev1.EnvVar{Name: plugins.EnvDir, Value: "/mine"}),
			"envFrom":           len(c.EnvFrom) == 1,
			"mount":             slices.ContainsFunc(c.VolumeMounts, mountsOwnPlugins),
			"Flink's directory": slices.Contains(pod.Containers[0].Env, corev1.EnvVar{Name: plugins.EnvDir, Value: c.Command[4]}),
		} {
			if !ok {
				t.Errorf("%s: wrong %s: %+v", pod.Containers[0].Name, what, c)
			}
		}
	}
}

func TestTheLoaderWritesTheClassPathThatFlinkReads(t *testing.T) {
	hadoop := corev1.EnvVar{Name: config.EnvHadoopClassPath, Value: "/opt/hadoop/*"}
	o, err := render.Run(launch(func(l *flink.Launch) { l.Spec.Env = []flink.Variable{{Name: hadoop.Name, Value: hadoop.Value}} }), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	if o.ConfigMap.Data["class-path.sh"] != config.ClassPathScript {
		t.Error("the ConfigMap lacks the script")
	}
	for _, pod := range []*corev1.PodSpec{&o.JobManager.Spec.Template.Spec, &o.TaskManager.Spec.Template.Spec} {
		loader, main := pod.InitContainers[len(pod.InitContainers)-1], pod.Containers[0]
		file, isFile := strings.CutPrefix(main.Args[slices.Index(main.Args, "-cp")+1], "@")
		script := loader.Command[2]
		for what, ok := range map[string]bool{
			"file":     isFile && strings.Contains(script, ">"+file+" "),
			"variable": slices.Contains(loader.Env, hadoop),
			"launcher": strings.Contains(script, "launcher.jar"),
		} {
			if !ok {
				t.Errorf("%s: wrong %s: %+v", main.Name, what, loader)
			}
		}
	}
}
