package kind

import (
	"context"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

const agentPods = "app.kubernetes.io/name=waterwheel-agent"

// KillFlink implements framework.Platform.
func (p *Platform) KillFlink(t *testing.T, cluster, uid string, role framework.Role) int {
	t.Helper()
	n, err := p.Node(cluster).Kill(framework.Context(t), fleet.JobNamespace, Selector(uid, role))
	framework.Must(t, err)
	return n
}

// KillAgent implements framework.Platform.
func (p *Platform) KillAgent(t *testing.T, cluster string) {
	t.Helper()
	killed := p.Kubectl(t, cluster, "-n", fleet.AgentNamespace, "delete", "pods", "-l", agentPods, "--grace-period=0", "--force", "-o", "name")
	framework.Must(t, framework.Unless(killed != "", nil, "no agent runs in %s", cluster))
	framework.Eventually(t, "a new agent with the lease", func(ctx context.Context) error {
		holder, err := p.activeAgent(ctx, cluster)
		return framework.Unless(!strings.Contains(killed, holder), err, "%q holds it", holder)
	})
}

// StopAgent implements framework.Platform.
func (p *Platform) StopAgent(t *testing.T, cluster string) func() {
	t.Helper()
	start := framework.Undo(t, func() { p.UpgradeAgent(t, cluster, map[string]any{}) })
	p.Kubectl(t, cluster, "-n", fleet.AgentNamespace, "delete", "deployment", "waterwheel-agent", "--cascade=foreground")
	return start
}

// KillHub implements framework.Platform.
func (p *Platform) KillHub(t *testing.T) {
	t.Helper()
	_, err := p.Vendor.Kubectl(framework.Context(t), "-n", fleet.HubNamespace, "delete", "pod", "waterwheel-hub-0", "--grace-period=0", "--force")
	framework.Must(t, err)
	framework.Eventually(t, "a new hub", func(ctx context.Context) error {
		_, err := p.Vendor.Kubectl(ctx, "-n", fleet.HubNamespace, "wait", "--for=condition=Ready", "pod/waterwheel-hub-0")
		return err
	})
	framework.Must(t, p.Client.WaitHub(framework.Context(t)))
}

// Partition implements framework.Platform.
func (p *Platform) Partition(t *testing.T, cluster string) func() {
	t.Helper()
	framework.Must(t, p.Node(cluster).BlockPort(framework.Context(t), p.AgentsAddress()))
	return framework.Undo(t, func() { framework.Must(t, p.Node(cluster).UnblockPorts(framework.Context(t))) })
}

// Crash implements framework.Platform. When the node is back, high availability starts its jobs again.
func (p *Platform) Crash(t *testing.T, cluster string) (back func()) {
	t.Helper()
	_, err := p.Node(cluster).Kill(framework.Context(t), fleet.JobNamespace, "waterwheel.dev/component in (jobmanager,taskmanager)")
	framework.Must(t, err)
	return p.Freeze(t, cluster)
}

// Freeze implements framework.Platform: it stops all nodes of the cluster.
func (p *Platform) Freeze(t *testing.T, cluster string) (thaw func()) {
	t.Helper()
	c := p.Node(cluster)
	framework.Must(t, c.Pause(framework.Context(t)))
	return framework.Undo(t, func() { framework.Must(t, c.Unpause(framework.Context(t))) })
}

// StopAPIServer takes the API server of a cluster away.
func (p *Platform) StopAPIServer(t *testing.T, cluster string) (start func()) {
	t.Helper()
	back, err := p.Node(cluster).StopAPIServer(framework.Context(t))
	framework.Must(t, err)
	return framework.Undo(t, func() { framework.Must(t, back(framework.Context(t))) })
}

// FillQuota leaves no room for another run.
func (p *Platform) FillQuota(t *testing.T, cluster string) (undo func()) {
	t.Helper()
	p.Kubectl(t, cluster, "create", "quota", "full", "--hard=limits.memory=1Gi")
	return framework.Undo(t, func() { p.Kubectl(t, cluster, "delete", "quota", "full") })
}

// RemoveCredentials deletes the Secret with the storage's keys. Pods that run have them already.
func (p *Platform) RemoveCredentials(t *testing.T, cluster string) (undo func()) {
	t.Helper()
	p.Kubectl(t, cluster, "delete", "secret", "state-storage")
	return framework.Undo(t, func() { framework.Must(t, p.GiveCredentials(framework.Context(t), p.Node(cluster))) })
}

// StopStorage makes the object storage of all clusters refuse connections.
func (p *Platform) StopStorage(t *testing.T) (start func()) {
	t.Helper()
	framework.Must(t, p.Storage.Unreachable(framework.Context(t)))
	return framework.Undo(t, func() { framework.Must(t, p.Storage.Reachable(framework.Context(t))) })
}
