package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/hub"
)

// Replica is one process of a hub on PostgreSQL.
type Replica struct {
	Config string // its file

	bin, metrics string
	process      *exec.Cmd
}

// MoveHubToDatabase stops the hub of an environment, imports its store, and starts two replicas. The hub's old ports give
// each connection to a random one, as a Service does that has not noticed a failure.
func MoveHubToDatabase(t *testing.T, env *framework.Env, url string) [2]*Replica {
	t.Helper()
	p := env.Platform.(*platform)
	cfg, err := hub.LoadConfig(p.path("hub", "hub.yaml"))
	framework.Must(t, err)
	p.dev(t, "up", "--no-restart", "hub")
	framework.Must(t, Kill(p.Hub()))
	cfg.Database.URLFile = filepath.Join(t.TempDir(), "url")
	framework.Must(t, os.WriteFile(cfg.Database.URLFile, []byte(url+"\r\n"), 0o600))
	var replicas [2]*Replica
	var agents, admins []string
	for i := range replicas {
		own := cfg
		own.Agents.Listen, own.Admin.Listen = framework.FreeAddress(t, "127.0.0.1"), framework.FreeAddress(t, "127.0.0.1")
		own.Metrics.Listen = framework.FreeAddress(t, "127.0.0.1")
		agents, admins = append(agents, own.Agents.Listen), append(admins, own.Admin.Listen)
		replicas[i] = &Replica{Config: p.path("logs", fmt.Sprintf("replica-%d.yaml", i)), bin: env.Client.Bin, metrics: own.Metrics.Listen}
		text, err := yaml.Marshal(own)
		framework.Must(t, errors.Join(err, os.WriteFile(replicas[i].Config, text, 0o600)))
	}
	t.Log(replicas[0].Run(t, "database", "import", "--wait=1m"))
	balance(t, cfg.Agents.Listen, agents)
	balance(t, cfg.Admin.Listen, admins)
	for _, r := range replicas {
		r.Start(t)
	}
	return replicas
}

func balance(t *testing.T, address string, to []string) {
	t.Helper()
	lis, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
	framework.Must(t, err)
	t.Cleanup(func() { lis.Close() })
	pass := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	go func() {
		for near, err := lis.Accept(); err == nil; near, err = lis.Accept() {
			far, err := new(net.Dialer).DialContext(context.WithoutCancel(t.Context()), "tcp", to[rand.IntN(len(to))])
			if err != nil {
				near.Close()
				continue
			}
			go pass(near, far)
			go pass(far, near)
		}
	}()
}

func (r *Replica) command(t *testing.T, wrapper []string, args ...string) *exec.Cmd {
	line := slices.Concat(wrapper, []string{filepath.Join(r.bin, "waterwheel-hub")}, args, []string{"--config", r.Config})
	cmd := exec.CommandContext(t.Context(), line[0], line[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// Run runs a command of waterwheel-hub that must succeed, with the replica's configuration.
func (r *Replica) Run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := r.command(t, nil, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("waterwheel-hub %s: %v\n%s", args[0], err, out)
	}
	return string(out)
}

// Start returns when the replica has loaded the store.
func (r *Replica) Start(t *testing.T) {
	t.Helper()
	r.startIn(t, nil)
}

func (r *Replica) logFile() string { return strings.TrimSuffix(r.Config, "yaml") + "log" }

// startIn has a command run the program.
func (r *Replica) startIn(t *testing.T, wrapper []string) {
	t.Helper()
	log, err := os.OpenFile(r.logFile(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	framework.Must(t, err)
	defer log.Close()
	r.process = r.command(t, wrapper)
	r.process.Stderr = log
	framework.Must(t, r.process.Start())
	framework.Eventually(t, "a ready replica", func(ctx context.Context) error {
		text, err := r.get(ctx, "/readyz")
		return framework.Unless(text == "ok\n", err, "%s", text)
	})
}

// Signal sends the process a signal.
func (r *Replica) Signal(t *testing.T, signal syscall.Signal) {
	t.Helper()
	framework.Must(t, r.process.Process.Signal(signal))
}

// Wait returns how the process ended.
func (r *Replica) Wait() error { return r.process.Wait() }

// Shows reports whether the replica's metrics have a line.
func (r *Replica) Shows(ctx context.Context, line string) bool {
	text, _ := r.get(ctx, "/metrics") // one that does not answer shows nothing
	return strings.Contains(text, "\n"+line+"\n")
}

func (r *Replica) get(ctx context.Context, path string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.metrics+path, nil)
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return string(text), err
}
