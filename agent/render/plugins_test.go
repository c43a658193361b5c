package render_test

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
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
	for _, pod := range []*corev1.PodSpec{&o.JobManager.Spec.Template.Spec, &o.TaskManager.Spec.Template.Spec} {
		c := pod.InitContainers[len(pod.InitContainers)-1]
		for what, ok := range map[string]bool{
			"schemes":           slices.Equal(c.Command[3:], []string{"s3", "gs"}),
			"names":             slices.Contains(c.Env, corev1.EnvVar{Name: plugins.EnvNames, Value: "a.jar"}),
			"source":            slices.Contains(c.Env, corev1.EnvVar{Name: plugins.EnvDir, Value: "/mine"}),
			"envFrom":           len(c.EnvFrom) == 1,
			"mount":             slices.Contains(c.VolumeMounts, corev1.VolumeMount{Name: "plugins", MountPath: "/mine"}),
			"Flink's directory": slices.Contains(pod.Containers[0].Env, corev1.EnvVar{Name: plugins.EnvDir, Value: c.Command[2]}),
		} {
			if !ok {
				t.Errorf("%s: wrong %s: %+v", pod.Containers[0].Name, what, c)
			}
		}
	}
}
