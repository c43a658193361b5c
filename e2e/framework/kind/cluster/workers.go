package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// OnControlPlane is the part of a pod's spec, and of our charts' values, that keeps a pod off the workers.
func OnControlPlane() map[string]any {
	const role = "node-role.kubernetes.io/control-plane"
	return map[string]any{
		"nodeSelector": map[string]string{role: ""},
		"tolerations":  []map[string]string{{"key": role, "operator": "Exists"}},
	}
}

// Nodes names all nodes, the control plane first.
func (c *Cluster) Nodes() []string { return append([]string{c.NodeName}, c.Workers...) }

// JobNodes names the nodes that take pods without a toleration.
func (c *Cluster) JobNodes() []string {
	if len(c.Workers) == 0 {
		return c.Nodes()
	}
	return slices.Clone(c.Workers)
}

// Drain cordons a node and returns when its pods are evicted and gone.
func (c *Cluster) Drain(ctx context.Context, node string, flags ...string) error {
	_, err := c.Kubectl(ctx, append([]string{"drain", node, "--ignore-daemonsets", "--delete-emptydir-data"}, flags...)...)
	return err
}

// Evict asks for the eviction of one pod, as a drain does, and does not wait for its end.
func (c *Cluster) Evict(ctx context.Context, namespace, pod string) error {
	eviction := fmt.Sprintf(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}`, pod)
	_, err := c.KubectlWith(ctx, strings.NewReader(eviction), "create", "--raw", "/api/v1/namespaces/"+namespace+"/pods/"+pod+"/eviction", "-f", "-")
	return err
}

// wiring gives a node of the image built here its own addresses for pods, and hides them only from the world outside.
const wiring = `conf=/etc/cni/net.d/10-node.conflist
jq '.plugins[0].ipMasq = false | .plugins[0].ipam.ranges[0][0].subnet = "%[1]s" | .plugins[0].ipam.routes[0].dst = "%[3]s"' $conf > $conf.new
mv $conf.new $conf
%[4]s -w -t nat -A POSTROUTING -s %[1]s ! -d %[2]s -j MASQUERADE
`

// connectPods routes between the pods of all nodes, unless kind's own network daemon does.
func (c *Cluster) connectPods(ctx context.Context) error {
	if len(c.Workers) == 0 {
		return nil
	}
	image, err := c.engine.Docker(ctx, "inspect", "-f", "{{.Config.Image}}", c.NodeName)
	if err != nil || !builtHere(image) {
		return err
	}
	subnets, err := c.podSubnets(ctx)
	if err != nil {
		return err
	}
	ip := familyOf(c.NodeIP)
	for node, own := range subnets {
		script := fmt.Appendf(nil, wiring, own, ip.podSubnet, ip.anywhere, ip.iptables)
		for peer, subnet := range subnets {
			if peer != node {
				script = fmt.Appendf(script, "ip route replace %s via %s\n", subnet, c.addresses[peer])
			}
		}
		if _, err := c.ExecOn(ctx, node, "sh", "-ec", string(script)); err != nil {
			return fmt.Errorf("connect the pods of %s: %w", node, err)
		}
	}
	return nil
}

// podSubnets waits until Kubernetes has given each node its addresses.
func (c *Cluster) podSubnets(ctx context.Context) (map[string]string, error) {
	subnets := map[string]string{}
	return subnets, until(ctx, 300*time.Millisecond, func() (err error) {
		for _, node := range c.Nodes() {
			if subnets[node], err = c.Kubectl(ctx, "get", "node", node, "-o", "jsonpath={.spec.podCIDR}"); err != nil {
				return err
			}
			if subnets[node] == "" {
				return fmt.Errorf("node %s has no addresses for pods", node)
			}
		}
		return nil
	})
}

// workerCores is what a worker reports on any machine, so that it has room for several runs with the default requests.
const workerCores = "8"

// roomyWorkers rewrites what the kubelets report: they have no setting for it.
const roomyWorkers = `apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: roomy-workers}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status]}]
  matchConditions: [{name: worker, expression: "object.metadata.name in ['%s']"}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/status/capacity/cpu", value: "` + workerCores + `"},
         JSONPatch{op: "add", path: "/status/allocatable/cpu", value: "` + workerCores + `"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: roomy-workers}
spec: {policyName: roomy-workers}
`

// prepareWorkers leaves the workers to jobs: a drained or frozen one takes no DNS with it.
func (c *Cluster) prepareWorkers(ctx context.Context) error {
	if len(c.Workers) == 0 {
		return nil
	}
	if err := c.connectPods(ctx); err != nil {
		return err
	}
	const dns = `{"spec": {"replicas": 1, "template": {"spec": {"nodeSelector": {"node-role.kubernetes.io/control-plane": ""}}}}}`
	if _, err := c.Kubectl(ctx, "-n", "kube-system", "patch", "deployment", "coredns", "-p", dns); err != nil {
		return err
	}
	return c.MakeRoom(ctx)
}

// MakeRoom lets the nodes that take jobs report eight cores. Workers do that from the start.
func (c *Cluster) MakeRoom(ctx context.Context) error {
	policy := fmt.Sprintf(roomyWorkers, strings.Join(c.JobNodes(), "', '"))
	if _, err := c.KubectlWith(ctx, strings.NewReader(policy), "apply", "--server-side", "--validate=false", "-f", "-"); err != nil {
		return err
	}
	return until(ctx, time.Second, func() error {
		for _, node := range c.JobNodes() {
			cores, err := c.Kubectl(ctx, "patch", "node", node, "--subresource=status", "-p", "{}", "-o", "jsonpath={.status.allocatable.cpu}")
			if err != nil {
				return err
			}
			if cores != workerCores {
				return fmt.Errorf("node %s reports %s cores, not %s", node, cores, workerCores)
			}
		}
		return nil
	})
}
