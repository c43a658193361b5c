package cluster

import (
	"context"
	"fmt"
	"strings"
)

// Kill sends SIGKILL to the first container of every pod that a label selector selects, and returns how many ran. The
// pods stay, and their containers are started again as their restart policy says.
func (c *Cluster) Kill(ctx context.Context, namespace, selector string) (int, error) {
	pods, err := c.Kubectl(ctx, "-n", namespace, "get", "pods", "-l", selector, "-o", "jsonpath={range .items[*]}{.metadata.name}/{.spec.containers[0].name} {end}")
	if err != nil {
		return 0, err
	}
	var all []string
	for field := range strings.FieldsSeq(pods) {
		pod, container, _ := strings.Cut(field, "/")
		pids, err := c.processes(ctx, namespace, pod, container)
		if err != nil {
			return 0, err
		}
		all = append(all, pids...)
	}
	killed, err := c.Exec(ctx, "sh", "-c", "for pid in "+strings.Join(all, " ")+"; do [ $pid != 0 ] && kill -KILL $pid && echo $pid; done; true")
	return len(strings.Fields(killed)), err
}

// Loopback gets what a container serves on its pod's loopback, at host and port and path.
func (c *Cluster) Loopback(ctx context.Context, namespace, pod, container, at string) (string, error) {
	pids, err := c.processes(ctx, namespace, pod, container)
	if err != nil {
		return "", err
	}
	if len(pids) == 0 {
		return "", fmt.Errorf("no container %s runs in pod %s of namespace %s", container, pod, namespace)
	}
	return c.Exec(ctx, "nsenter", "-t", pids[0], "-n", "curl", "-sSf", "-m", "5", "http://"+at)
}

// processes are those of a container that runs, by their numbers in the node.
func (c *Cluster) processes(ctx context.Context, namespace, pod, container string) ([]string, error) {
	ids, err := c.Exec(ctx, "crictl", "ps", "-q", "--label", "io.kubernetes.pod.namespace="+namespace,
		"--label", "io.kubernetes.pod.name="+pod, "--label", "io.kubernetes.container.name="+container)
	if err != nil {
		return nil, err
	}
	var pids []string
	for id := range strings.FieldsSeq(ids) {
		pid, err := c.Exec(ctx, "crictl", "inspect", "-o", "go-template", "--template", "{{.info.pid}}", id)
		if err != nil {
			return nil, err
		}
		pids = append(pids, strings.TrimSpace(pid))
	}
	return pids, nil
}
