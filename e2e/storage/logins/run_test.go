//go:build long && linux

package logins

import (
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/apiserver"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/example"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

const restEndpoint = "https://127.0.0.1:8081"

// flinkRun is one run of a job with the default sizes.
type flinkRun struct {
	flink.Launch
	objects render.Objects
	node    node
	rest    *flinkrest.Client
}

// newRun writes the objects of a run as an agent does that has the values of a login. It starts no pod.
func newRun(t *testing.T, login cloudpages.Login, c *cloud, kubeconfig string) *flinkRun {
	t.Helper()
	version := fetched.Flink.Version
	launch := flink.Launch{
		Run: flink.Run{UID: strings.ToLower(rand.Text()), Term: 1, Run: 1}, Tenant: "default", Name: "ledger", Generation: 1,
		Spec: flink.Default(flink.Spec{
			FlinkVersion: version[:strings.LastIndex(version, ".")],
			// The state is too large for _metadata, so the TaskManager writes and reads a file of its own.
			Jar: flink.Jar{URI: "local://" + jobInImage, EntryClass: example.MainClass, Args: []string{"--print", "--rate", "4", "--keys", "4", "--pad", "65536"}},
		}),
	}
	place := placeOf(t, append(login.HelmArgs(t, repository), c.helmArgs...))
	objects, err := render.Run(launch, place)
	framework.Must(t, err)
	runKeys, err := keys.Derive([]byte(rand.Text()+rand.Text()), render.Name(launch.Run))
	framework.Must(t, err)
	stores, err := runKeys.Stores("localhost")
	framework.Must(t, err)

	restSecret := render.Secret(launch, place, render.Keys{KeyStore: stores.KeyStore, TrustStore: stores.TrustStore, Password: stores.Password}, "")
	data := map[string]map[string][]byte{
		restSecret.Name:          restSecret.Data,
		objects.ConfigMap.Name:   asBytes(objects.ConfigMap.Data),
		place.Credentials.Secret: asBytes(c.secret),
	}
	for _, part := range render.SharedJarsOf(objects.ConfigMap) {
		data[part.Name()] = part.ConfigMap(place.Namespace).BinaryData
	}
	env := append(slices.Clone(c.injected), "KUBECONFIG="+kubeconfig, "JAVA_TOOL_OPTIONS="+strings.Join(c.serveHosts(t), " "))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: runKeys.TLS("localhost")}}
	return &flinkRun{Launch: launch, objects: objects, node: node{data: data, env: env}, rest: flinkrest.New(flinkrest.Config{HTTP: client})}
}

// placeOf renders the agent's chart, and reads its only tenant from the agent's file.
func placeOf(t *testing.T, values []string) render.Place {
	t.Helper()
	args := []string{
		"template", "ww", repository + "/charts/waterwheel-agent", "--namespace", "agent", "--show-only", "templates/deployment.yaml",
		"-f", repository + "/e2e/charts/testdata/agent/minimal.yaml",
	}
	helm := run.Command(t.Context(), fetched.Helm, append(args, values...)...)
	helm.Env = []string{"HOME=" + t.TempDir()}
	out, err := helm.CombinedOutput()
	if err != nil {
		t.Fatalf("helm: %v: %s", err, out)
	}
	var deployment appsv1.Deployment
	framework.Must(t, yaml.Unmarshal(out, &deployment))
	file := writeFile(t, filepath.Join(t.TempDir(), "agent.yaml"), []byte(deployment.Spec.Template.Annotations["waterwheel.dev/config"]))
	config, err := agent.LoadConfig(file)
	framework.Must(t, err)
	tenant := config.Runtime.Kubernetes.Tenants[0]
	return render.Place{
		Namespace: "default", Images: config.Runtime.Kubernetes.Images, Agent: render.Peer{Namespace: "agent", Labels: deployment.Labels},
		StateRoot: tenant.StateStorage.Root, Settings: tenant.Settings,
		Credentials: render.Credentials{Secret: tenant.Credentials.Secret, Keys: tenant.Credentials.Keys},
	}
}

// startAPIServer returns a kubeconfig for Flink's high availability. A proxy logs in, since Flink cannot read the administrator's key.
func startAPIServer(t *testing.T) (kubeconfig string) {
	t.Helper()
	server := apiserver.ForTest(t, apiserver.Options{})
	config, err := clientcmd.BuildConfigFromFlags("", server.Kubeconfig)
	framework.Must(t, err)
	config.NextProtos = []string{"http/1.1"} // Flink watches through WebSockets.
	target, err := url.Parse(server.URL)
	framework.Must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport, err = rest.TransportFor(config)
	framework.Must(t, err)
	proxy := httptest.NewServer(forward)
	t.Cleanup(proxy.Close)
	return writeFile(t, filepath.Join(t.TempDir(), "kubeconfig"), []byte(`apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test}}]
clusters: [{name: test, cluster: {server: "`+proxy.URL+`"}}]
`))
}

func asBytes(texts map[string]string) map[string][]byte {
	data := map[string][]byte{}
	for key, text := range texts {
		data[key] = []byte(text)
	}
	return data
}
