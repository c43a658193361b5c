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
)

const withReceivers = "webhooks.allow={https://hooks.slack.com,https://*.example.org,http://[fd00::7]:8080/},"

func TestWebhookValuesReachTheHub(t *testing.T) {
	objects := chart{"hub", "minimal"}.render(t, "--set", withReceivers+"webhooks.privateNetworks={10.2.0.0/16},webhooks.caConfigMap=roots,webhooks.proxy=http://proxy:3128")
	file := filepath.Join(t.TempDir(), "hub.yaml")
	if err := os.WriteFile(file, []byte(one[*corev1.ConfigMap](t, objects).Data["hub.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := hub.LoadConfig(file)
	w := cfg.Webhooks
	if err != nil || len(w.Allow) != 3 || !slices.Equal(w.PrivateNetworks, []string{"10.2.0.0/16"}) || w.Proxy != "http://proxy:3128" {
		t.Fatalf("%+v, %v", w, err)
	}
	pod := one[*appsv1.StatefulSet](t, objects).Spec.Template.Spec
	if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		return v.ConfigMap != nil && v.ConfigMap.Name == "roots" &&
			hasMount(pod.Containers[0], corev1.VolumeMount{Name: v.Name, MountPath: filepath.Dir(w.CAFile), ReadOnly: true})
	}) {
		t.Errorf("%s is not from the ConfigMap", w.CAFile)
	}
}

func TestTheHubMayConnectOnlyWhereWebhooksGo(t *testing.T) {
	for values, want := range map[string]string{
		"log.level=info":                                                       "",
		withReceivers + "log.level=info":                                       "53 53 443 8080",
		withReceivers + "webhooks.proxy=http://proxy:3128":                     "53 53 3128",
		withReceivers + "networkPolicy.webhooksTo[0].ipBlock.cidr=10.2.0.0/16": "53 53 10.2.0.0/16",
	} {
		var open []string
		for _, p := range of[*networkingv1.NetworkPolicy](chart{"hub", "minimal"}.render(t, "--set", values)) {
			for _, rule := range p.Spec.Egress {
				for _, port := range rule.Ports {
					open = append(open, port.Port.String())
				}
				for _, peer := range rule.To {
					open = append(open, peer.IPBlock.CIDR)
				}
			}
		}
		if got := strings.Join(open, " "); got != want {
			t.Errorf("%s: %q, want %q", values, got, want)
		}
	}
}

func TestWrongWebhookValuesAreRefused(t *testing.T) {
	for values, want := range map[string]string{
		"webhooks.allow={hooks.slack.com}":                    "webhooks.allow[0]",
		"webhooks.allow={https://hooks.slack.com/SECRET}":     "webhooks.allow[0]",
		"webhooks.proxy=http://proxy":                         "webhooks.allow: is required",
		withReceivers + "webhooks.privateNetworks={10.0.0.1}": "webhooks.privateNetworks[0]",
		withReceivers + "webhooks.proxy=http://a:SECRET@b":    "without a password",
	} {
		_, said, err := helm(t, "template", "ww", chart{name: "hub"}.dir(), "--set", values)
		if err == nil || !strings.Contains(said, want) || strings.Contains(said, "SECRET") {
			t.Errorf("%s: want %s; got %v: %s", values, want, err, said)
		}
	}
}
