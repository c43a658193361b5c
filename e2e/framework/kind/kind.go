package kind

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

const sizing = `  checkpointing: {interval: 3s}
  jobManager: {cpu: "0.05", memory: 640Mi}
  taskManager: {cpu: "0.05", memory: 640Mi, slots: 1}`

const upgradeAgent = "helm upgrade waterwheel-agent charts/waterwheel-agent --reuse-values -n " + fleet.AgentNamespace

// Platform implements framework.Platform, and has the faults that only Kubernetes knows.
type Platform struct {
	*fleet.Fleet

	version string
	clients map[string]*http.Client
	mirror  *httptest.Server // serves connectors until the tests end, so that pods need no internet
}

// Options say which clusters tests get.
type Options struct {
	Version string // of Flink, such as 2.3
	// Compact makes only the first customer's cluster, with the hub on its control plane. See Platform.SecondCluster.
	Compact bool
	// Keep is Compact with a cluster that outlasts the tests. Each run empties it, and installs its own hub and agent.
	Keep bool
	// ChartDefaults leaves the limits of CPU to the chart. They do not suit the tiny requests of the scenarios.
	ChartDefaults bool
	// StorageSpeed limits the bytes a second that jobs read from the storage, and those that they write. Platform.Meter counts them.
	StorageSpeed int
	// Strict is Compact with a cluster of these properties. It is always made anew, and Keep only lets it outlast the tests.
	Strict fleet.Strict
}

// Run is RunWith for all three clusters and a Flink version such as 2.3.
func Run(ctx context.Context, version string, tests func(*Platform)) error {
	return RunWith(ctx, Options{Version: version}, tests)
}

// RunWith creates the clusters, calls tests, and removes the clusters.
func RunWith(ctx context.Context, o Options, tests func(*Platform)) error {
	root, err := source.Root(ctx)
	if err != nil {
		return err
	}
	artifacts := filepath.Join(root, "artifacts", "kind-"+o.Version)
	world := fleet.Options{
		Name: "e2e", Version: o.Version, Anew: true, Workers: 2, Compact: o.Compact, ChartDefaults: o.ChartDefaults,
		StorageSpeed: o.StorageSpeed, Artifacts: artifacts, Progress: os.Stdout,
	}
	if o.Keep {
		world.Name, world.Anew, world.Compact = "kept", false, true
	}
	if o.Strict != (fleet.Strict{}) {
		world.Name, world.Anew, world.Compact, world.Strict = "strict", true, true, o.Strict
	}
	base, err := fleet.Open(ctx, world)
	if err != nil {
		return err
	}
	if base.Meter != nil {
		defer base.Meter.Close()
	}
	f, err := base.Fleet(ctx)
	p := &Platform{Fleet: f, version: o.Version, clients: map[string]*http.Client{}}
	remove := sync.OnceValue(func() error { return f.Close(ctx) })
	if !o.Keep {
		removeAtInterrupt(remove)
	}
	if err == nil {
		for i, name := range f.Names() {
			p.clients[name] = flinkClient(f.Customers[i])
		}
		tests(p)
	} else {
		err = errors.Join(fmt.Errorf("%w\nlogs: %s", err, artifacts), p.SaveLogs(ctx, artifacts))
	}
	if !o.Keep {
		return errors.Join(err, remove())
	}
	if err == nil && f.Meter != nil { // it ends with this process
		direct := map[string]any{"flink": map[string]any{"settings": f.Storage.Settings()}}
		err = f.Helm(ctx, f.Customers[0], direct, upgradeAgent)
	}
	if err == nil {
		fmt.Printf("The cluster stays until `make clean-e2e`. To use it:\n  export KUBECONFIG=%s WATERWHEEL_CONFIG=%s PATH=%s:$PATH\n",
			f.Vendor.Kubeconfig, f.Client.Config, f.Client.Bin)
	}
	return errors.Join(err, f.RemoveSecond())
}

// SecondCluster makes the second customer's cluster if it is missing. It stays until the tests end.
func (p *Platform) SecondCluster(t *testing.T) {
	t.Helper()
	if p.Customers[1] != nil {
		return
	}
	framework.Must(t, p.AddSecond(framework.Context(t)))
	p.clients[p.Name(1)] = flinkClient(p.Customers[1])
	if p.mirror != nil {
		p.prepareForKafka(t, p.Name(1))
	}
}

// New returns the clusters as one test sees them.
func (p *Platform) New(t *testing.T) *framework.Env {
	t.Helper()
	env := &framework.Env{
		Platform: p, Client: p.Client, Clusters: [2]string{p.Name(0), p.Name(1)}, HighAvailability: true,
		Defaults: framework.Spec{FlinkVersion: p.version, Jar: "local:///opt/flink/usrlib/ledger.jar", Sizing: sizing},
		Output:   p.Root(), StateRoot: p.Root() + "/state",
	}
	env.Begin(t, "kind-"+p.version)
	for _, name := range p.Names() { // the test before may have ended a fault just now
		framework.Eventually(t, "a connection of "+name, func(ctx context.Context) error {
			view, err := p.AgentView(ctx, name)
			return framework.Unless(view.Hub.State == "connected", err, "the hub is %s", view.Hub.State)
		})
	}
	return env
}

// Node returns a customer's cluster by its name at the hub.
func (p *Platform) Node(name string) *cluster.Cluster {
	if name == p.Name(0) {
		return p.Customers[0]
	}
	return p.Customers[1]
}

// Kubectl runs kubectl in a customer's cluster, in the jobs' namespace unless the arguments name another.
func (p *Platform) Kubectl(t *testing.T, cluster string, args ...string) string {
	t.Helper()
	out, err := p.Node(cluster).Kubectl(framework.Context(t), append([]string{"-n", fleet.JobNamespace}, args...)...)
	framework.Must(t, err)
	return out
}

// UpgradeHub upgrades the hub's release with further values.
func (p *Platform) UpgradeHub(t *testing.T, values map[string]any) {
	t.Helper()
	framework.Must(t, p.Helm(framework.Context(t), p.Vendor, values, "helm upgrade waterwheel-hub charts/waterwheel-hub --reuse-values -n "+fleet.HubNamespace))
	framework.Must(t, p.Client.WaitHub(framework.Context(t)))
}

// UpgradeAgent upgrades an agent's release with further values.
func (p *Platform) UpgradeAgent(t *testing.T, cluster string, values map[string]any) {
	t.Helper()
	framework.Must(t, p.Helm(framework.Context(t), p.Node(cluster), values, upgradeAgent))
}

// Path implements framework.Platform.
func (p *Platform) Path(t *testing.T, uri string) string {
	t.Helper()
	path, err := p.Storage.Path(uri)
	framework.Must(t, err)
	return path
}

// FlinkClient implements framework.Platform.
func (p *Platform) FlinkClient(cluster string) *http.Client { return p.clients[cluster] }

// AgentView implements framework.Platform.
func (p *Platform) AgentView(ctx context.Context, cluster string) (view framework.AgentView, err error) {
	holder, err := p.activeAgent(ctx, cluster)
	if err != nil {
		return view, err
	}
	text, err := p.Node(cluster).Loopback(ctx, fleet.AgentNamespace, holder, "agent", "127.0.0.1:9464/status")
	if err == nil {
		err = json.Unmarshal([]byte(text), &view)
	}
	return view, err
}

// activeAgent is the pod that holds the lease.
func (p *Platform) activeAgent(ctx context.Context, cluster string) (string, error) {
	return p.Node(cluster).Kubectl(ctx, "-n", fleet.AgentNamespace, "get", "lease", "waterwheel-agent", "-o", "jsonpath={.spec.holderIdentity}")
}

// Processes implements framework.Platform.
func (p *Platform) Processes(ctx context.Context, cluster, uid string) (int, error) {
	pods, err := p.Node(cluster).Kubectl(ctx, "-n", fleet.JobNamespace, "get", "pods", "-l", Selector(uid, framework.AllRoles), "-o", "name")
	return len(strings.Fields(pods)), err
}

// Selector selects the objects of a Flink by their labels.
func Selector(uid string, role framework.Role) string {
	if role == framework.AllRoles {
		return "waterwheel.dev/uid=" + uid
	}
	return "waterwheel.dev/uid=" + uid + ",waterwheel.dev/component=" + string(role)
}

// Python implements framework.Platform.
func (p *Platform) Python(t *testing.T) (image, executable string) {
	t.Helper()
	archive, err := p.FlinkImage(framework.Context(t), true)
	framework.Must(t, err)
	framework.Must(t, p.Load(framework.Context(t), p.Customers[0], archive, p.Workers()))
	return archive.Ref, "python3"
}

// SaveLogs implements framework.Platform.
func (p *Platform) SaveLogs(ctx context.Context, dir string) (err error) {
	for _, c := range slices.Compact([]*cluster.Cluster{p.Vendor, p.Customers[0], p.Customers[1]}) {
		if c != nil {
			err = errors.Join(err, c.DumpArtifacts(ctx, filepath.Join(dir, c.Name)))
		}
	}
	return err
}
