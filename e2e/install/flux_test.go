//go:build long

package install

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// fluxObject has the fields of a Secret, an OCIRepository and a HelmRelease that lead to the agent's pods.
type fluxObject struct {
	Kind       string
	Metadata   struct{ Name, Namespace string }
	StringData map[string]string
	Spec       struct {
		URL           string
		Ref           struct{ Tag string }
		LayerSelector struct{ MediaType string }
		Verify        struct{ SecretRef struct{ Name string } }
		ChartRef      struct{ Kind, Name string }
		Values        map[string]any
	}
}

// followInvitation does with cosign and Helm what the printed objects ask of Flux. No Flux runs.
func (v vendor) followInvitation(t *testing.T) {
	printed := v.shell(t, v.startHub(t)+`
		waterwheel tenant create acme >&2
		waterwheel cluster invite eu-1 --tenants acme --flux early --chart oci://$REGISTRY/charts/waterwheel-agent --public-key cosign.pub`)
	objects := map[string]fluxObject{}
	for text := range strings.SplitSeq(printed, "\n---\n") {
		var o fluxObject
		check(t, yaml.Unmarshal([]byte(text), &o))
		objects[o.Kind+"/"+o.Metadata.Name] = o
		if o.Kind != "Secret" {
			checkFluxSchema(t, o.Kind, text)
		}
	}
	release := objects["HelmRelease/waterwheel-agent"]
	source := objects[release.Spec.ChartRef.Kind+"/"+release.Spec.ChartRef.Name].Spec
	channel := strings.TrimPrefix(source.URL, "oci://") + ":" + source.Ref.Tag
	values, err := yaml.Marshal(release.Spec.Values)
	check(t, err)
	for file, content := range map[string][]byte{
		"trusted.pub": []byte(objects["Secret/"+source.Verify.SecretRef.Name].StringData["cosign.pub"]),
		"chart.tgz":   pullLayer(t, channel, source.LayerSelector.MediaType),
		"values.yaml": values,
	} {
		check(t, os.WriteFile(filepath.Join(v.home, file), content, 0o600))
	}

	v.shell(t, verify+"trusted.pub "+channel)
	rendered := v.shell(t, "helm template waterwheel-agent chart.tgz -f values.yaml -n "+release.Metadata.Namespace)
	v.checkImages(t, rendered)
	for _, want := range []string{"kind: CustomResourceDefinition", "waterwheel-acme", "join: waterwheel-agent-join"} {
		if !strings.Contains(rendered, want) {
			t.Errorf("the rendered chart lacks %q", want)
		}
	}
}

// startHub returns the command that makes a shell its admin.
func (v vendor) startHub(t *testing.T) (export string) {
	t.Helper()
	create := "waterwheel-hub init --dir hub"
	for _, port := range []string{"agents", "admin", "metrics"} {
		create += " --" + port + " " + framework.FreeAddress(t, "127.0.0.1")
	}
	export = v.shell(t, create+" | grep WATERWHEEL_CONFIG")
	hub := exec.CommandContext(t.Context(), filepath.Join(v.home, "bin/waterwheel-hub"), "--config", filepath.Join(v.home, "hub/hub.yaml"))
	hub.Env = v.env
	log, err := hub.StderrPipe()
	check(t, err)
	check(t, hub.Start())
	t.Cleanup(func() { hub.Wait() })
	for lines := bufio.NewScanner(log); lines.Scan(); {
		t.Log(lines.Text())
		if strings.Contains(lines.Text(), "serving") {
			return export
		}
	}
	t.Fatal("the hub has ended")

	return ""
}

func pullLayer(t *testing.T, ref, mediaType string) []byte {
	t.Helper()
	tag, err := name.NewTag(ref, name.StrictValidation)
	check(t, err)
	artifact, err := remote.Image(tag, remote.WithContext(t.Context()))
	check(t, err)
	layers, err := artifact.Layers()
	check(t, err)
	if got, err := layers[0].MediaType(); string(got) != mediaType {
		t.Fatalf("%s has a layer of type %s (%v), want %s", ref, got, err, mediaType)
	}
	layer, err := layers[0].Compressed()
	check(t, err)
	defer layer.Close()
	content, err := io.ReadAll(layer)
	check(t, err)

	return content
}
