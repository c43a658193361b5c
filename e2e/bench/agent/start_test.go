//go:build apiserver

package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	whole "github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	startMemoryLimit = 384 << 20
	afterStart       = 20 * time.Second // for which the agent works on before its peak is read

	// childConfig is the variable that makes this process an agent. It names the agent's file.
	childConfig = "WATERWHEEL_BENCH_CONFIG"
)

func BenchmarkStart(b *testing.B) {
	for b.Loop() {
		runs := newSQLRuns(b, int(cmp.Or(*jobCount, 300)))
		for _, layout := range []jarLayout{jarsShared, jarsBesideAnchor, jarsInAnchor} {
			runs.rewrite(layout)
			runs.bringInSync()
			peak := peakOfStart(b, runs.cluster, len(runs.orders))
			b.Logf("start jobs=%d jars=%s peak_mib=%d limit_mib=%d flink=silent", len(runs.orders), layout, peak>>20, startMemoryLimit>>20)
			if peak == 0 || peak > startMemoryLimit {
				b.Errorf("jars=%s: the agent's peak is %d MiB, limit %d", layout, peak>>20, startMemoryLimit>>20)
			}
		}
	}
}

// serveWhole is the agent as its command runs it. It reaches nothing but the API server.
func serveWhole(file string) error {
	errAbsent := errors.New("the benchmark has no such server")
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errAbsent }}
	cfg, err := whole.LoadConfig(file)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return whole.Serve(ctx, cfg, whole.Deps{Logger: slog.Default(), Dial: func(context.Context, string) (net.Conn, error) { return nil, errAbsent }})
}

// agentFile has a long lease, which a busy machine does not lose.
const agentFile = `dir: %q
listen: %q
hub: {address: %q, trustDomain: %q, caPin: %q}
stateStorage: {root: %q}
runtime:
  kind: kubernetes
  kubernetes:
    namespace: %s
    kubeconfig: %q
    images: {"2.3": "flink:2.3"}
    tenants: [{name: %s}]
    election: {duration: 60s, renewDeadline: 50s, retryPeriod: 5s}
`

// peakOfStart runs an agent until it has looked at each job, and returns the most memory that its process had.
func peakOfStart(b *testing.B, c *Cluster, jobs int) int64 {
	ctx, dir := b.Context(), b.TempDir()
	listen, err := process.FreePorts(ctx, 1)
	must(b, err)
	file := filepath.Join(dir, "agent.yaml")
	must(b, os.WriteFile(file, fmt.Appendf(nil, agentFile, dir, listen[0], "hub.invalid:443", "bench", "sha256:"+strings.Repeat("0", 64), root, Own, agentKubeconfig(b, c), Tenant), 0o600))
	b.Setenv(childConfig, file)
	b.Setenv("KUBE_FEATURE_WatchListClient", "false") // as with an API server that streams no lists
	self, err := os.Executable()
	must(b, err)
	from := time.Now()
	agent, err := process.Start(ctx, filepath.Join(dir, "log"), self)
	must(b, err)
	defer agent.Stop()

	var situations map[plan.Situation]int
	_, err = agent.Ready(ctx, shownLimit, func() bool {
		must(b, pause(ctx, time.Second))
		situations = situationsAt(listen[0])
		return situations[plan.Silent] == jobs // all of the run is as it was made, and no Flink answers
	})
	if err != nil {
		b.Fatalf("the jobs are %v: %v", situations, err)
	}
	must(b, pause(ctx, afterStart))
	asked, err := c.Audit(AgentUser, from, time.Now())
	must(b, err)
	for _, verb := range []string{"create", "patch", "delete"} {
		if asked.By[verb+":deployments"]+asked.By[verb+":configmaps"] > 0 {
			b.Errorf("the agent changed runs: %s", asked.Words())
		}
	}
	return agent.Peak()
}

// situationsAt counts the jobs in an agent's own view. It is empty while the agent does not act.
func situationsAt(address string) map[plan.Situation]int {
	answer, err := http.Get("http://" + address + "/status")
	if err != nil {
		return nil
	}
	defer answer.Body.Close()
	var view struct {
		Jobs []struct {
			Status struct{ Situation plan.Situation }
		}
	}
	if json.NewDecoder(answer.Body).Decode(&view) != nil {
		return nil
	}
	counts := map[plan.Situation]int{}
	for _, job := range view.Jobs {
		counts[job.Status.Situation]++
	}
	return counts
}
