package render_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestNothingGetsAroundTheListOfWhatJobsMaySet(t *testing.T) {
	container := func(fields string) flink.Spec {
		return flink.Spec{PodTemplate: `{"spec":{"containers":[{"name":"flink",` + fields + `}]}}`}
	}
	for _, c := range []struct {
		without string
		spec    flink.Spec
		says    string // empty: it is allowed
	}{
		{render.AllowEnv, container(`"env":[{"name":"A","value":"1"}]`), "spec.podTemplate.spec.containers[flink].env[A]: the owner of this cluster does not allow it: jobs.allow of the agent's chart lacks env"},
		{render.AllowEnv, container(`"env":[{"name":"A","valueFrom":{"fieldRef":{"fieldPath":"metadata.annotations['a']"}}}]`), "lacks env"},
		{render.AllowEnv, container(`"env":[{"name":"A","valueFrom":{"secretKeyRef":{"name":"a","key":"a"}}}]`), ""},
		{render.AllowJavaOptions, container(`"env":[{"name":"FLINK_CONF_DIR","value":"/tmp"}]`), `"FLINK_CONF_DIR": is set by Waterwheel`},
		{render.AllowJavaOptions, container(`"env":[{"name":"JDK_JAVA_OPTIONS","value":"-Da=b"}]`), "lacks javaOptions"},
		{render.AllowJavaOptions, container(`"envFrom":[{"configMapRef":{"name":"a"}}]`), "lacks javaOptions"},
		{render.AllowJavaOptions, container(`"envFrom":[{"prefix":"APP_","configMapRef":{"name":"a"}}]`), ""},
		{render.AllowJavaOptions, flink.Spec{Env: []flink.Variable{{Name: "JAVA_TOOL_OPTIONS", Value: "-Da=b"}}}, `spec.env[0]: "JAVA_TOOL_OPTIONS": the owner`},
		{render.AllowSecrets, container(`"volumeMounts":[{"name":"keys","mountPath":"/keys"}]`), "volumeMounts[keys]: the owner of this cluster does not allow it: jobs.allow of the agent's chart lacks secrets"},
		{render.AllowSecrets, container(`"volumeMounts":[{"name":"rules","mountPath":"/rules"}]`), ""},
		{render.AllowConfigMaps, container(`"volumeMounts":[{"name":"rules","mountPath":"/rules"}]`), "lacks configMaps"},
	} {
		owners := place(func(p *render.Place) {
			p.TaskManager.Spec.Volumes = []corev1.Volume{
				{Name: "keys", Secret: &corev1.SecretVolumeSource{SecretName: "shipper"}},
				{Name: "rules", ConfigMap: &corev1.ConfigMapVolumeSource{}},
			}
		})
		l := launch(func(l *flink.Launch) { l.Spec.PodTemplate, l.Spec.Env = c.spec.PodTemplate, c.spec.Env })
		if _, err := render.Run(l, owners); err != nil {
			t.Errorf("by default: %v", err)
		}
		owners.Allow = slices.DeleteFunc(render.Allowable(), func(what string) bool { return what == c.without })
		_, atStart := render.Run(l, owners)
		for _, err := range []error{atStart, owners.CheckJob(l.Spec)} {
			if c.says == "" && err != nil || c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
				t.Errorf("%+v: %v, want %q", c.spec, err, c.says)
			}
		}
	}
}
