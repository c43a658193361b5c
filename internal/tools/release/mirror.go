package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// mirrorLists writes which images and jars a cluster can ask for, if it has the defaults of the charts.
func (r release) mirrorLists(ctx context.Context, ownImages []string) error {
	ofFlink, err := r.flinkImages(ctx)
	if err != nil {
		return err
	}
	if err := r.writeText("mirror-images.txt", strings.Join(slices.Concat(ownImages, ofFlink), "\n")+"\n"); err != nil {
		return err
	}
	var jars strings.Builder
	for _, jar := range slices.Concat(connector.AllJars(), plugins.AllJars()) {
		fmt.Fprintf(&jars, "%s  %s\n", jar.SHA256, jar.Path())
	}

	return r.writeText("mirror-maven.txt", jars.String())
}

// flinkImages reads the default images from the configuration that the chart gives an agent.
func (r release) flinkImages(ctx context.Context) ([]string, error) {
	rendered, err := r.helm(ctx, "template", "charts/"+agentChart, "--namespace", agentChart, "--show-only", "templates/deployment.yaml",
		"--set", "hub.address=hub.example.org:7443,hub.spiffeID=spiffe://example.org/hub")
	if err != nil {
		return nil, err
	}
	var deployment struct {
		Spec struct {
			Template struct {
				Metadata struct{ Annotations map[string]string }
			}
		}
	}
	if err := yaml.Unmarshal(rendered, &deployment); err != nil {
		return nil, fmt.Errorf("the agent's Deployment: %w", err)
	}
	var config struct {
		Runtime struct {
			Kubernetes struct{ Images map[string]string }
		}
	}
	if err := yaml.Unmarshal([]byte(deployment.Spec.Template.Metadata.Annotations["waterwheel.dev/config"]), &config); err != nil {
		return nil, fmt.Errorf("the agent's configuration: %w", err)
	}

	return slices.Sorted(maps.Values(config.Runtime.Kubernetes.Images)), nil
}
