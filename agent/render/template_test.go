package render_test

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// jobsTemplate has what most manifests have: a truststore, a sidecar, a node pool.
const jobsTemplate = `{"metadata":{"labels":{"team":"web"}},"spec":{
	"nodeSelector":{"disk":"ssd"},"tolerations":[{"key":"web","operator":"Exists"}],
	"volumes":[{"name":"trust","secret":{"secretName":"truststore"}}],
	"containers":[
		{"name":"flink","env":[{"name":"REGION","value":"job"},{"name":"OWN","value":"1"}],"volumeMounts":[{"name":"trust","mountPath":"/etc/trust"}]},
		{"name":"proxy","image":"registry.example.org/proxy:1","resources":{"requests":{"cpu":"50m","memory":"64Mi"},"limits":{"cpu":"100m","memory":"64Mi"}}}]}}`

func TestAJobAddsToItsPodsAndTheOwnerOfTheClusterWins(t *testing.T) {
	l := launch(func(l *flink.Launch) { l.Spec.PodTemplate = jobsTemplate })
	o, err := render.Run(l, place(func(p *render.Place) {
		p.JobManager, p.TaskManager = customers(render.JobManager), customers(render.TaskManager)
	}))
	if err != nil {
		t.Fatal(err)
	}
	for component, d := range map[string]*appsv1.Deployment{render.JobManager: o.JobManager, render.TaskManager: o.TaskManager} {
		pod := d.Spec.Template
		if broken := unrestricted(pod); len(broken) > 0 {
			t.Errorf("%s is not restricted: %v", component, broken)
		}
		if pod.Labels["team"] != "web" || pod.Spec.NodeSelector["disk"] != "ssd" || pod.Spec.NodeSelector["pool"] != "streams" || len(pod.Spec.Tolerations) != 4 {
			t.Errorf("%s: labels %v, nodes %v, tolerations %v", component, pod.Labels, pod.Spec.NodeSelector, pod.Spec.Tolerations)
		}
		var names []string
		for _, c := range pod.Spec.Containers {
			names = append(names, c.Name)
		}
		if !slices.Contains(names, "proxy") || !slices.Contains(names, "shipper") || slices.Contains(names, "flink") {
			t.Errorf("%s has containers %v", component, names)
		}
		main := pod.Spec.Containers[0]
		value := func(name string) string {
			i := slices.IndexFunc(main.Env, func(e corev1.EnvVar) bool { return e.Name == name })
			return main.Env[i].Value
		}
		if main.Name != component || value("REGION") != "eu" || value("OWN") != "1" {
			t.Errorf("%s: its first container is %s with REGION=%s, OWN=%s", component, main.Name, value("REGION"), value("OWN"))
		}
		if !slices.ContainsFunc(main.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/etc/trust" }) {
			t.Errorf("%s has no truststore", component)
		}
	}
}

func TestAPodTemplateOfAJobMayNotDoEverything(t *testing.T) {
	for says, template := range map[string]string{
		"spec.podTemplate: is no pod template":                                `{"spec":{"nodes":1}}`,
		"spec.podTemplate.spec.priorityClassName: only the owner":             `{"spec":{"priorityClassName":"high"}}`,
		"spec.podTemplate.spec.hostNetwork: cannot be set":                    `{"spec":{"hostNetwork":true}}`,
		"set spec.serviceAccount of the job":                                  `{"spec":{"serviceAccountName":"admin"}}`,
		"spec.volumes[v]: volumes must be of type":                            `{"spec":{"volumes":[{"name":"v","hostPath":{"path":"/"}}]}}`,
		"spec.podTemplate.spec.volumes[v]: only the owner":                    `{"spec":{"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"a"}}]}}`,
		"spec.podTemplate.spec.volumes[v]: Secret \"jx-t1-r1-rest\" belongs":  `{"spec":{"volumes":[{"name":"v","secret":{"secretName":"jx-t1-r1-rest"}}]}}`,
		"spec.podTemplate.spec.volumes[v].projected: may have":                `{"spec":{"volumes":[{"name":"v","projected":{"sources":[{"serviceAccountToken":{"path":"t"}}]}}]}}`,
		"spec.podTemplate.spec.containers[x].envFrom: Secret":                 `{"spec":{"containers":[{"name":"x","image":"a","envFrom":[{"secretRef":{"name":"waterwheel-agent-keys"}}]}]}}`,
		"spec.containers[x].securityContext.runAsNonRoot":                     `{"spec":{"containers":[{"name":"x","image":"a","securityContext":{"runAsNonRoot":false}}]}}`,
		"spec.podTemplate.spec.containers[shipper]: a container of that name": `{"spec":{"containers":[{"name":"shipper","image":"a"}]}}`,
		"spec.podTemplate.spec.nodeSelector[pool]: the owner":                 `{"spec":{"nodeSelector":{"pool":"mine"}}}`,
	} {
		_, err := render.Run(launch(func(l *flink.Launch) { l.Spec.PodTemplate = template }),
			place(func(p *render.Place) { p.JobManager = customers(render.JobManager) }))
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s\n%v, want %q", template, err, says)
		}
	}
	_, err := render.Run(launch(func(l *flink.Launch) { l.Spec.PodTemplate = jobsTemplate }),
		place(func(p *render.Place) { p.Allow = []string{render.AllowPodTemplate} }))
	if err == nil || !strings.Contains(err.Error(), "spec.podTemplate.spec.volumes[trust]: the owner of this cluster does not allow it") {
		t.Errorf("a Secret where none is allowed: %v", err)
	}
}
