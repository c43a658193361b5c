package fleet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
)

// agentPod selects the pod of an agent, and not those of its chart's hooks.
const agentPod = "app.kubernetes.io/component=agent"

// Join invites a customer's cluster and types the command that the invitation prints. For a cluster that has joined before
// it is the same command without the token: the agent finds its identity where the last one left it.
func (f *Fleet) Join(ctx context.Context, i int, inviteFlags ...string) error {
	command, err := f.invitation(ctx, f.Name(i), inviteFlags...)
	if err != nil {
		return err
	}
	return f.installAgent(ctx, i, command)
}

func (f *Fleet) installAgent(ctx context.Context, i int, command string) error {
	c := f.Customers[i]
	if err := f.helm(ctx, c, f.Name(i), f.AgentValues(), command); err != nil {
		return err
	}
	return f.GiveCredentials(ctx, c)
}

// Uninstall removes the release of a customer's agent, if there is one, and waits until the agent has ended. Helm's own --wait
// takes an object that it has not yet seen for deleted.
func (f *Fleet) Uninstall(ctx context.Context, i int) error {
	c := f.Customers[i]
	if err := f.Helm(ctx, c, nil, "helm uninstall waterwheel-agent --ignore-not-found --timeout 5m -n "+AgentNamespace); err != nil {
		return err
	}
	_, err := c.Kubectl(ctx, "-n", AgentNamespace, "wait", "--for=delete", "pods", "-l", agentPod, "--timeout", "5m")
	return err
}

// Rejoin replaces a customer's agent by a new one with a new certificate.
func (f *Fleet) Rejoin(ctx context.Context, i int) error {
	if err := f.Uninstall(ctx, i); err != nil {
		return err
	}
	if _, err := f.Customers[i].Kubectl(ctx, "-n", AgentNamespace, "delete", "secrets", "--all"); err != nil {
		return err
	}
	command, err := f.replacement(ctx, f.Name(i))
	if err != nil {
		return err
	}
	return f.installAgent(ctx, i, command)
}

// invitation is the helm command for a cluster: a new one, or for a cluster that has joined, as the hub says, the last.
func (f *Fleet) invitation(ctx context.Context, name string, flags ...string) (string, error) {
	command, err := f.invite(ctx, name, flags...)
	if err == nil || !strings.Contains(err.Error(), "has already joined") {
		return command, err
	}
	last, missing := os.ReadFile(f.lastInvitation(name))
	if missing != nil {
		return "", err
	}
	return string(last) + " --set-string join.token=", nil
}

// replacement is the helm command for an agent in the place of one that has ended. It waits until the hub knows of that end.
func (f *Fleet) replacement(ctx context.Context, name string) (command string, err error) {
	gaveUp := framework.Poll(ctx, framework.Timeout, func(ctx context.Context) error {
		if command, err = f.invite(ctx, name, "--replace"); err != nil && agentMayLive.MatchString(err.Error()) {
			return err
		}
		return nil
	})
	return command, cmp.Or(gaveUp, err)
}

// agentMayLive is how the hub refuses before it has seen a connection close, and in its first 90 s if the agent never connected.
var agentMayLive = regexp.MustCompile("its agent is connected|is still expected to reconnect")

func (f *Fleet) invite(ctx context.Context, name string, flags ...string) (string, error) {
	said, err := f.Client.Run(ctx, "", append([]string{"cluster", "invite", name}, flags...)...)
	if err != nil {
		return "", err
	}
	command, err := helmCommand(said)
	if err != nil {
		return "", err
	}
	return command, os.WriteFile(f.lastInvitation(name), []byte(command), 0o600)
}

func (f *Fleet) lastInvitation(name string) string { return filepath.Join(f.home, "invitation-"+name) }

// helmCommand finds the command in what an invitation says: it begins with helm, and goes on while lines end in a backslash.
func helmCommand(said string) (string, error) {
	_, rest, found := strings.Cut(said, "helm upgrade --install ")
	if !found {
		return "", fmt.Errorf("the invitation names no helm command: %s", said)
	}
	var command strings.Builder
	command.WriteString("helm upgrade --install ")
	for line := range strings.Lines(rest) {
		text, more := strings.CutSuffix(strings.TrimSpace(line), "\\")
		command.WriteString(text)
		if !more {
			break
		}
		command.WriteString(" ")
	}
	return command.String(), nil
}

// GiveCredentials makes the Secret of the storage's credentials in the jobs' namespace.
func (f *Fleet) GiveCredentials(ctx context.Context, c *cluster.Cluster) error {
	keys := f.Storage.Credentials()
	secret := fmt.Sprintf("apiVersion: v1\nkind: Secret\nmetadata: {name: %s, namespace: %s}\nstringData: {AWS_ACCESS_KEY_ID: %q, AWS_SECRET_ACCESS_KEY: %q}\n",
		credentials, JobNamespace, keys.AccessKey, keys.SecretKey)
	_, err := c.KubectlWith(ctx, strings.NewReader(secret), "apply", "-f", "-")
	return err
}

// AgentValues is what a customer says of its cluster.
func (f *Fleet) AgentValues() map[string]any {
	settings := f.Storage.Settings()
	if f.Meter != nil {
		settings["s3.endpoint"] = f.Meter.Endpoint()
	}
	if f.relay != nil {
		settings["s3.endpoint"] = relayEndpoint
	}
	flink := map[string]any{"images": map[string]string{f.o.Version: f.Flink.Ref}, "settings": settings}
	if !f.o.ChartDefaults {
		flink["cpuLimitFactor"] = 30
	}
	values := map[string]any{
		"flink":        flink,
		"stateStorage": map[string]any{"root": f.Root() + "/state", "credentialsSecret": credentials},
		"inspect":      map[string]any{"logs": true, "flinkUI": true, "rows": true},
	}
	if f.o.Strict.ShortGrace {
		flink["evictionGraceSeconds"] = shortGrace
	}
	maps.Copy(values, cluster.OnControlPlane())
	maps.Copy(values, f.o.Strict.agentValues())
	return values
}
