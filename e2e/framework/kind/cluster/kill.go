package cluster

import (
	"context"
	"fmt"
	"strings"
)

// Kill sends SIGKILL to the first container of every pod that a label selector selects, and returns how many ran. The
// pods stay, and their containers are started again as their restart policy says.
func (c *Cluster) Kill(ctx context.Context, namespace, selector string) (int, error) {
	return c.killSelected(ctx, namespace, "--selector="+selector)
}

// KillPod is Kill for one pod.
func (c *Cluster) KillPod(ctx context.Context, namespace, pod string) (int, error) {
	return c.killSelected(ctx, namespace, "--field-selector=metadata.name="+pod)
}

func (c *Cluster) killSelected(ctx context.Context, namespace, selection string) (n int, err error) {
	pods, err := c.Kubectl(ctx, "-n", namespace, "get", "pods", selection, "-o",
		`jsonpath={range .items[*]}{.metadata.name} {.spec.containers[0].name} {.spec.nodeName}{"\n"}{end}`)
	if err != nil {
		return 0, err
	}
	byNode := map[string][]string{}
	for line := range strings.Lines(pods) {
		var pod, container, node string
		if _, err := fmt.Sscan(line, &pod, &container, &node); err != nil {
			continue // it has no node yet
		}
		pids, err := c.processes(ctx, node, namespace, pod, container)
		if err != nil {
			return 0, err
		}
		byNode[node] = append(byNode[node], pids...)
	}
	for node, pids := range byNode {
		killed, err := c.ExecOn(ctx, node, "sh", "-c", "for pid in "+strings.Join(pids, " ")+"; do [ $pid != 0 ] && kill -KILL $pid && echo $pid; done; true")
		if err != nil {
			return n, err
		}
		n += len(strings.Fields(killed))
	}
	return n, nil
}

// Loopback gets what a container serves on its pod's loopback, at host and port and path.
func (c *Cluster) Loopback(ctx context.Context, namespace, pod, container, at string) (string, error) {
	node, err := c.Kubectl(ctx, "-n", namespace, "get", "pod", pod, "-o", "jsonpath={.spec.nodeName}")
	if err != nil {
		return "", err
	}
	pids, err := c.processes(ctx, node, namespace, pod, container)
	if err != nil {
		return "", err
	}
	if len(pids) == 0 {
		return "", fmt.Errorf("no container %s runs in pod %s of namespace %s", container, pod, namespace)
	}
	return c.ExecOn(ctx, node, "nsenter", "-t", pids[0], "-n", "curl", "-sSf", "-m", "5", "http://"+at)
}

// processes are those of a container that runs, by their numbers in its node.
func (c *Cluster) processes(ctx context.Context, node, namespace, pod, container string) ([]string, error) {
	ids, err := c.ExecOn(ctx, node, "crictl", "ps", "-q", "--label", "io.kubernetes.pod.namespace="+namespace,
		"--label", "io.kubernetes.pod.name="+pod, "--label", "io.kubernetes.container.name="+container)
	if err != nil {
		return nil, err
	}
	var pids []string
	for id := range strings.FieldsSeq(ids) {
		pid, err := c.ExecOn(ctx, node, "crictl", "inspect", "-o", "go-template", "--template", "{{.info.pid}}", id)
		if err != nil {
			return nil, err
		}
		pids = append(pids, strings.TrimSpace(pid))
	}
	return pids, nil
}
