package charts_test

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/waterwheel-io/waterwheel/hub"
)

func replicated() chart { return chart{"hub", "replicas"} }

func initSteps(pod corev1.PodSpec) (names []string) {
	for _, c := range pod.InitContainers {
		names = append(names, c.Name)
	}

	return names
}

func TestReplicasFindTheirDatabaseAndRollWithoutAGap(t *testing.T) {
	objects := replicated().render(t)
	file := filepath.Join(t.TempDir(), "hub.yaml")
	if err := os.WriteFile(file, []byte(one[*corev1.ConfigMap](t, objects).Data["hub.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := hub.LoadConfig(file)
	if err != nil || path.Base(cfg.Database.URLFile) != "uri" {
		t.Fatalf("%+v, %v", cfg.Database, err)
	}
	d := one[*appsv1.Deployment](t, objects).Spec
	pod := d.Template.Spec
	if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		return v.Secret != nil && v.Secret.SecretName == "hub-database" &&
			hasMount(pod.Containers[0], corev1.VolumeMount{Name: v.Name, MountPath: path.Dir(cfg.Database.URLFile), ReadOnly: true})
	}) {
		t.Errorf("%s is not in the Secret: %+v", cfg.Database.URLFile, pod)
	}
	if *d.Replicas != 2 || d.Strategy.RollingUpdate.MaxUnavailable.IntValue() != 0 || len(of[*appsv1.StatefulSet](objects)) > 0 ||
		!slices.Equal(initSteps(pod), []string{"keys", "init"}) || one[*policyv1.PodDisruptionBudget](t, objects).Spec.MaxUnavailable.IntValue() != 1 {
		t.Errorf("%+v", d)
	}
	if !slices.ContainsFunc(of[*networkingv1.NetworkPolicy](objects), func(p *networkingv1.NetworkPolicy) bool {
		return slices.ContainsFunc(p.Spec.Egress, func(r networkingv1.NetworkPolicyEgressRule) bool {
			return r.Ports[0].Port.IntValue() == 6432 && r.To[0].IPBlock.CIDR == "192.0.2.0/24"
		})
	}) {
		t.Error("no NetworkPolicy lets the hub reach its database")
	}
}

func TestNoNewHubTakesThePlaceOfOneThatIsImportedOrRestored(t *testing.T) {
	for values, jobs := range map[string]int{"database.importClaim=old": 1, "restoreMode=true": 0} {
		objects := replicated().render(t, "--set", values)
		if steps := initSteps(one[*appsv1.Deployment](t, objects).Spec.Template.Spec); !slices.Equal(steps, []string{"keys"}) || len(of[*batchv1.Job](objects)) != jobs {
			t.Errorf("%s: init containers %v, jobs %v", values, steps, of[*batchv1.Job](objects))
		}
	}
}

func TestWrongDatabaseValuesAreRefused(t *testing.T) {
	const database = "database.secret=db,database.keysSecret=keys,"
	for values, want := range map[string]string{
		"replicas=2":                     "replicas: 2: needs database.secret",
		"database.importClaim=old":       "database.importClaim: needs database.secret",
		"database.secret=db":             "database.keysSecret: is required",
		database + "database.lease=soon": `database.lease: "soon": must be a duration`,
		database + "database.lease=2m":   "database.lease: 2m: must be 1s to 1m",
	} {
		if _, said, err := helm(t, "template", "ww", chart{name: "hub"}.dir(), "--set", values); err == nil || !strings.Contains(said, want) {
			t.Errorf("%s: want %s; got %v: %s", values, want, err, said)
		}
	}
}
