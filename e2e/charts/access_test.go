package charts_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/auth"
)

const withProvider = "access.oidc.issuer=https://id.example.org:8443/realms/a,access.oidc.clientId=ww,"

func TestAccessValuesReachTheHub(t *testing.T) {
	objects := chart{"hub", "minimal"}.render(t, "--set", withProvider+"access.oidc.caConfigMap=roots,access.tlsSecret=public,"+
		"access.oidc.roles[0].group=ops,access.oidc.roles[0].role=admin,access.oidc.roles[0].hub=true,"+
		"access.oidc.existingSecret=client,access.oidc.commandLine.clientId=cli,access.oidc.userInfo=true,"+
		"access.ingress.host=api.example.org,access.rateLimit.hub=1000000,access.rateLimit.tenantTime=50")
	file := filepath.Join(t.TempDir(), "hub.yaml")
	if err := os.WriteFile(file, []byte(one[*corev1.ConfigMap](t, objects).Data["hub.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := hub.LoadConfig(file)
	a := cfg.Access
	if err != nil || a.PublicAddress != "api.example.org:443" || a.RateLimit != (auth.RateLimit{Hub: 1_000_000, TenantTime: 50}) ||
		a.OIDC.CommandLine.ClientID != "cli" || !a.OIDC.UserInfo ||
		!slices.Equal(a.OIDC.Roles, []auth.Binding{{Group: "ops", Role: "admin", Hub: true}}) {
		t.Fatalf("%+v, %v", a, err)
	}
	pod := one[*appsv1.StatefulSet](t, objects).Spec.Template.Spec
	for path, source := range map[string]string{a.CertFile: "public", a.KeyFile: "public", a.OIDC.CAFile: "roots", a.OIDC.ClientSecretFile: "client"} {
		if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
			return (v.Secret != nil && v.Secret.SecretName == source || v.ConfigMap != nil && v.ConfigMap.Name == source) &&
				hasMount(pod.Containers[0], corev1.VolumeMount{Name: v.Name, MountPath: filepath.Dir(path), ReadOnly: true})
		}) {
			t.Errorf("%s is not from %s", path, source)
		}
	}
	if rule := one[*networkingv1.Ingress](t, objects).Spec.Rules[0]; rule.Host != "api.example.org" || rule.HTTP.Paths[0].Backend.Service.Name != "waterwheel-hub-admin" {
		t.Errorf("%+v", rule)
	}
	if !slices.ContainsFunc(of[*networkingv1.NetworkPolicy](objects), func(p *networkingv1.NetworkPolicy) bool {
		return len(p.Spec.Egress) == 2 && p.Spec.Egress[1].Ports[0].Port.IntVal == 8443
	}) {
		t.Error("the hub cannot reach its provider")
	}
}

func TestWrongAccessValuesAreRefused(t *testing.T) {
	for values, want := range map[string]string{
		"access.publicAddress=https://a": "access.publicAddress",
		"access.ingress.host=a:443":      "access.ingress.host",
		"access.oidc.issuer=http://a":    "must be an https URL",
		"access.oidc.clientId=ww":        "access.oidc.issuer: is required",
		withProvider + "access.oidc.roles[0].group=g,access.oidc.roles[0].role=admin": "set either tenant",
	} {
		if _, said, err := helm(t, "template", "ww", chart{name: "hub"}.dir(), "--set", values); err == nil || !strings.Contains(said, want) {
			t.Errorf("%s: want %s; got %v: %s", values, want, err, said)
		}
	}
}
