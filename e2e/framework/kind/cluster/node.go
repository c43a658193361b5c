package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"
)

// Exec runs a command in the control plane's node and returns its output.
func (c *Cluster) Exec(ctx context.Context, args ...string) (string, error) {
	return c.ExecOn(ctx, c.NodeName, args...)
}

// ExecOn runs a command in a node and returns its output.
func (c *Cluster) ExecOn(ctx context.Context, node string, args ...string) (string, error) {
	return c.engine.Docker(ctx, append([]string{"exec", node}, args...)...)
}

// Pause freezes all nodes.
func (c *Cluster) Pause(ctx context.Context) error { return c.PauseNodes(ctx, c.Nodes()...) }

// Unpause ends Pause.
func (c *Cluster) Unpause(ctx context.Context) error { return c.UnpauseNodes(ctx, c.Nodes()...) }

// PauseNodes freezes nodes with all that runs in them.
func (c *Cluster) PauseNodes(ctx context.Context, nodes ...string) error {
	_, err := c.engine.Docker(ctx, append([]string{"pause"}, nodes...)...)
	return err
}

// UnpauseNodes lets paused nodes go on.
func (c *Cluster) UnpauseNodes(ctx context.Context, nodes ...string) error {
	_, err := c.engine.Docker(ctx, append([]string{"unpause"}, nodes...)...)
	return err
}

// awake names the nodes that are not paused.
func (c *Cluster) awake(ctx context.Context) ([]string, error) {
	out, err := c.engine.Docker(ctx, append([]string{"inspect", "-f", "{{if not .State.Paused}}{{.Config.Hostname}}{{end}}"}, c.Nodes()...)...)
	return strings.Fields(out), err
}

// Restart restarts all nodes, as machines are restarted: every pod with them. It
// returns when the nodes run again; what is in them takes longer (see WaitReady).
func (c *Cluster) Restart(ctx context.Context) error {
	nodes := c.Nodes()
	if _, err := c.engine.Docker(ctx, append([]string{"stop", "-t", "10"}, nodes...)...); err != nil {
		return err
	}
	// Docker gives out the lowest free address: in this order each node gets its own again.
	slices.SortFunc(nodes, func(a, b string) int { return c.addresses[a].Compare(c.addresses[b]) })
	for _, node := range nodes {
		if _, err := c.engine.Docker(ctx, "start", node); err != nil {
			return err
		}
	}
	if err := c.locate(ctx); err != nil {
		return err
	}
	return c.connectPods(ctx)
}

const (
	apiManifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	apiAway     = "/etc/kubernetes/kube-apiserver.yaml.away"
)

// StopAPIServer takes the API server away; everything else in the cluster goes
// on as it can. It returns when the server is gone. The returned function brings
// it back and returns when it answers.
func (c *Cluster) StopAPIServer(ctx context.Context) (start func(context.Context) error, err error) {
	start = func(ctx context.Context) error {
		if _, err := c.Exec(ctx, "mv", "-n", apiAway, apiManifest); err != nil {
			return fmt.Errorf("bring the API server of %s back: %w", c.Name, err)
		}
		return until(ctx, 200*time.Millisecond, func() error { return c.apiAnswers(ctx) })
	}
	if _, err := c.Exec(ctx, "mv", "-n", apiManifest, apiAway); err != nil {
		return nil, fmt.Errorf("take the API server of %s away: %w", c.Name, err)
	}
	err = until(ctx, 200*time.Millisecond, func() error {
		ids, err := c.Exec(ctx, "crictl", "ps", "-q", "--name", "^kube-apiserver$")
		if err != nil {
			return err
		}
		list := strings.Fields(ids)
		if len(list) == 0 {
			return nil
		}
		// left alone it would go on serving open watches for half a minute
		if _, err := c.Exec(ctx, append([]string{"crictl", "stop", "-t", "1"}, list...)...); err != nil {
			return err
		}
		return errors.New("the API server still runs")
	})
	if err != nil {
		return nil, errors.Join(err, start(context.WithoutCancel(ctx)))
	}
	return start, nil
}

func (c *Cluster) apiAnswers(ctx context.Context) error {
	conf, err := c.Config()
	if err != nil {
		return err
	}
	conf.Timeout = 2 * time.Second
	conf = rest.AnonymousClientConfig(conf)
	client, err := rest.HTTPClientFor(conf)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, conf.Host+"/readyz", http.NoBody)
	if err != nil {
		return err
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("readyz: %s", resp.Status)
	}
	return nil
}
