package agent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/waterwheel-io/waterwheel/agent/kube"
	"github.com/waterwheel-io/waterwheel/agent/kube/lease"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// What the agent's process says of itself, a number of jobs after it.
const sayInSync = "in-sync"

// childJobs is the variable that gives the child its number of jobs. Its arguments are two kubeconfigs.
const childJobs = "WATERWHEEL_BENCH_JOBS"

// Main runs the tests and benchmarks, or the agent if this process is the child that Idle starts.
func Main(m *testing.M) int {
	jobs, err := strconv.Atoi(os.Getenv(childJobs))
	if err != nil {
		return m.Run()
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := serve(ctx, os.Args[1], os.Args[2], jobs); err != nil {
		fmt.Fprintln(os.Stderr, "idle agent:", err)
		return 1
	}
	return 0
}

// serve acts while it holds the Lease, as the agent does.
func serve(ctx context.Context, kubeconfig, others string, n int) error {
	api, err := kube.Connect(kubeconfig)
	if err != nil {
		return err
	}
	admin, err := kube.Connect(others)
	if err != nil {
		return err
	}
	admin.QPS, admin.UserAgent = -1, "flink"
	client, err := kubernetes.NewForConfig(admin)
	if err != nil {
		return fmt.Errorf("make a client: %w", err)
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	orders := Orders(n, flink.UpgradeSavepoint)
	seen := newCensus(n, os.Stdout)
	turn := lease.Config{API: api, Namespace: Own, Identity: "idle", Logger: log} // renewed as often as the chart has it
	cfg := Config{
		API: api, Place: Place(root), Seen: seen.see, Logger: log,
		Flink: NewFlink(orders, root, func(ctx context.Context, run flink.Run, at time.Time) error { return handIn(ctx, client, run, at) }),
	}
	return lease.Run(ctx, turn, func(ctx context.Context) error {
		return withAgent(ctx, cfg, func(ctx context.Context, a *Agent) error {
			if err := a.Record(ctx, orders); err != nil {
				return err
			}
			<-ctx.Done()
			return nil
		})
	})
}

// census counts the jobs in sync and says each new number.
type census struct {
	mu  sync.Mutex
	out io.Writer
	in  map[string]bool
}

func newCensus(n int, out io.Writer) *census {
	return &census{out: out, in: make(map[string]bool, n)}
}

func (c *census) see(o flink.Order, st flink.Status) {
	c.mu.Lock()
	defer c.mu.Unlock()
	in := st.Situation == string(plan.InSync)
	if c.in[o.UID] == in {
		return
	}
	c.in[o.UID] = in
	n := 0
	for _, in := range c.in {
		if in {
			n++
		}
	}
	_, _ = fmt.Fprintf(c.out, "%s %d\n", sayInSync, n) // nobody reads any more: the parent is gone, and this process with it
}

// child is the agent's process as its parent sees it.
type child struct {
	want  int
	cmd   *exec.Cmd
	all   chan struct{} // closed when all jobs are in sync
	ended chan struct{} // closed at its end; err is valid then
	err   error
	now   atomic.Int64 // jobs in sync
}

// agentKubeconfig writes a file with the token of the agent's account.
func agentKubeconfig(tb testing.TB, c *Cluster) string {
	api, err := c.Agent(tb.Context())
	must(tb, err)
	return writeKubeconfig(tb, api)
}

func writeKubeconfig(tb testing.TB, api *rest.Config) string {
	file := filepath.Join(tb.TempDir(), "kubeconfig")
	own := clientcmdapi.Config{
		Clusters:  map[string]*clientcmdapi.Cluster{"c": {Server: api.Host, CertificateAuthority: api.CAFile, CertificateAuthorityData: api.CAData}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{"a": {Token: api.BearerToken}},
		Contexts:  map[string]*clientcmdapi.Context{"x": {Cluster: "c", AuthInfo: "a"}}, CurrentContext: "x",
	}
	must(tb, clientcmd.WriteToFile(own, file))
	return file
}

// startChild runs the agent until the benchmark ends.
func startChild(tb testing.TB, c *Cluster, jobs int) *child {
	self, err := os.Executable()
	must(tb, err)
	a := &child{want: jobs, all: make(chan struct{}), ended: make(chan struct{})}
	// Only stop ends it, which lets it give up its Lease.
	a.cmd = exec.CommandContext(context.WithoutCancel(tb.Context()), self, agentKubeconfig(tb, c), c.Kubeconfig)
	a.cmd.Stderr, a.cmd.Env = os.Stderr, append(os.Environ(), childJobs+"="+strconv.Itoa(jobs))
	a.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := a.cmd.StdoutPipe()
	must(tb, err)
	must(tb, a.cmd.Start())
	go a.listen(out)
	tb.Cleanup(func() { must(tb, a.stop()) })
	return a
}

// listen takes what the process says until it ends.
func (a *child) listen(out io.Reader) {
	defer close(a.ended)
	told := false
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		word, ok := strings.CutPrefix(lines.Text(), sayInSync+" ")
		n, err := strconv.Atoi(word)
		if !ok || err != nil {
			continue
		}
		a.now.Store(int64(n))
		if n == a.want && !told {
			told = true
			close(a.all)
		}
	}
	a.err = errors.Join(lines.Err(), a.cmd.Wait())
}

func (a *child) inSync(ctx context.Context) error {
	select {
	case <-a.all:
		return nil
	case <-a.ended:
		return fmt.Errorf("the agent ended: %w", a.err)
	case <-ctx.Done():
		return fmt.Errorf("%d of %d jobs are in sync: %w", a.now.Load(), a.want, context.Cause(ctx))
	}
}

// stillInSync is an error if the jobs did not stay so: what was counted is not what an idle agent asks then.
func (a *child) stillInSync() error {
	if n := a.now.Load(); n != int64(a.want) {
		return fmt.Errorf("%d of %d jobs are in sync at the end", n, a.want)
	}
	return nil
}

// stop ends the process.
func (a *child) stop() error {
	_ = a.cmd.Process.Signal(syscall.SIGTERM) // an error means that it has ended
	select {
	case <-a.ended:
	case <-time.After(30 * time.Second):
		_ = a.cmd.Process.Kill()
		<-a.ended
	}
	return a.err
}
