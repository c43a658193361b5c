package charts_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/hub"
)

func TestTheAgentsImageFollowsTheHubs(t *testing.T) {
	const own = "image.repository=r.example:5000/team/waterwheel-hub"
	for values, want := range map[string]hub.Image{
		"image.tag=":                                                     {},
		"image.repository=r.example/other":                               {},
		own + ",agentImage=null":                                         {Repository: "r.example:5000/team/waterwheel-agent"},
		own + ",image.tag=0.2.0@sha256:ab":                               {Repository: "r.example:5000/team/waterwheel-agent", Tag: "0.2.0"},
		own + ",agentImage.repository=r.example/agent":                   {Repository: "r.example/agent"},
		"image.repository=waterwheel-hub,image.tag=a,agentImage.tag=1e5": {Repository: "waterwheel-agent", Tag: "1e5"},
	} {
		config := one[*corev1.ConfigMap](t, chart{"hub", "minimal"}.render(t, "--set", values))
		file := filepath.Join(t.TempDir(), "hub.yaml")
		if err := os.WriteFile(file, []byte(config.Data["hub.yaml"]), 0o600); err != nil {
			t.Fatal(err)
		}
		if cfg, err := hub.LoadConfig(file); err != nil || cfg.AgentImage != want {
			t.Errorf("%s: got %+v, %v; want %+v", values, cfg.AgentImage, err, want)
		}
	}
}

func TestAWrongAgentImageIsRefused(t *testing.T) {
	_, said, err := helm(t, "template", "ww", chart{name: "hub"}.dir(), "--set", "agentImage.repository=r.example/agent:1,agentImage.tag=a b")
	for _, want := range []string{`agentImage.repository: "r.example/agent:1"`, `agentImage.tag: "a b"`} {
		if err == nil || !strings.Contains(said, want) {
			t.Errorf("want %s; got %v: %s", want, err, said)
		}
	}
}
