//go:build apiserver

package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// flinkOnLoopback is what a pod would give Flink: addresses, memory, storage and an account.
const flinkOnLoopback = `jobmanager.rpc.address: 127.0.0.1
jobmanager.bind-host: 127.0.0.1
taskmanager.host: 127.0.0.1
taskmanager.bind-host: 127.0.0.1
rest.address: 127.0.0.1
rest.bind-address: 127.0.0.1
rest.bind-port: 0
pekko.ask.timeout: 5 min
taskmanager.cpu.cores: 1
taskmanager.memory.task.heap.size: 128m
taskmanager.memory.managed.size: 64m
taskmanager.memory.network.min: 64m
taskmanager.memory.network.max: 64m
taskmanager.memory.framework.heap.size: 128m
taskmanager.memory.framework.off-heap.size: 128m
taskmanager.memory.task.off-heap.size: 0m
taskmanager.memory.jvm-metaspace.size: 256m
taskmanager.memory.jvm-overhead.min: 192m
taskmanager.memory.jvm-overhead.max: 192m
io.tmp.dirs: %[1]s
high-availability.storageDir: file://%[1]s/ha
execution.checkpointing.dir: file://%[1]s/checkpoints
kubernetes.config.file: %[2]s
`

const slowCounter = `import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

public class Counter {
    public static void main(String[] args) throws Exception {
        var env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromSequence(0, Long.MAX_VALUE).filter(n -> { Thread.sleep(100); return false; }).print();
        env.execute();
    }
}
`

func BenchmarkJobManager(b *testing.B) {
	const window = 2 * time.Minute
	for b.Loop() {
		ctx, c := b.Context(), NewCluster(b, false)
		run := startRealFlink(b, c)
		must(b, Until(ctx, startLimit, func(ctx context.Context) error {
			must(b, pause(ctx, time.Second))
			record, err := c.Client.CoreV1().ConfigMaps(Namespace).Get(ctx, render.CheckpointConfigMap(run), metav1.GetOptions{})
			if err == nil && !strings.Contains(string(text(record.Data)), "checkpointID-") {
				return errors.New("the job has no checkpoint")
			}
			return err
		}))
		must(b, pause(ctx, settle))
		from := time.Now()
		must(b, pause(ctx, window))
		asked, err := c.Audit(AgentUser, from, from.Add(window))
		must(b, err)
		b.Logf("jobmanager seconds=%.0f failed=%d requests=%s", window.Seconds(), asked.Failed, asked.Words())
	}
}

// startRealFlink runs a job in two processes. They borrow the account of the agent, which does not run.
func startRealFlink(b *testing.B, c *Cluster) flink.Run {
	ctx, dir, order := b.Context(), b.TempDir(), Orders(1, flink.UpgradeSavepoint)[0]
	dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: order.Spec.FlinkVersion})
	must(b, err)
	_, err = c.Client.RbacV1().RoleBindings(Namespace).Create(ctx, &rbacv1.RoleBinding{
		Name: "flink", RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: AgentUser}},
	}, metav1.CreateOptions{})
	must(b, err)
	options := fmt.Sprintf(flinkOnLoopback, dir, agentKubeconfig(b, c)) + optionsThatCauseRequests(b, order)
	must(b, os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(options), 0o600))
	source, classes := filepath.Join(dir, "Counter.java"), dist.Lib+"/*:"+dir
	must(b, os.WriteFile(source, []byte(slowCounter), 0o600))
	execute(b, "javac", "-cp", classes, source)
	for main, args := range map[string][]string{
		"container.entrypoint.StandaloneApplicationClusterEntryPoint": {"--job-classname", "Counter", "--job-id", FirstRun(order).JobID()},
		"runtime.taskexecutor.TaskManagerRunner":                      nil,
	} {
		java := []string{
			"-Dpekko.remote.classic.startup-timeout=300s", "--add-opens=java.base/java.util=ALL-UNNAMED",
			"-cp", classes, "org.apache.flink." + main, "--configDir", dir,
		}
		started, err := process.Start(ctx, filepath.Join(dir, main+".log"), "java", append(java, args...)...)
		must(b, err)
		b.Cleanup(started.Kill)
	}
	return FirstRun(order)
}

// optionsThatCauseRequests are lines of the configuration that the agent gives a job's first run.
func optionsThatCauseRequests(b *testing.B, o flink.Order) string {
	objects, err := render.Run(flink.Launch{Run: FirstRun(o), Tenant: o.Tenant, Name: o.Name, Spec: o.Spec}, Place(root))
	must(b, err)
	var options strings.Builder
	for line := range strings.Lines(render.ConfigOf(objects.ConfigMap)) {
		for _, key := range []string{
			"high-availability.type", "high-availability.cluster-id", "high-availability.kubernetes.", "kubernetes.",
			"execution.checkpointing.interval", "execution.checkpointing.num-retained",
		} {
			if strings.HasPrefix(strings.TrimPrefix(line, `"`), key) {
				options.WriteString(line)
			}
		}
	}
	return options.String()
}
