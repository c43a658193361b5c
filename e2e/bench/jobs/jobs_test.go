//go:build e2e

package jobs

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

var (
	version = flag.String("flink", "2.3", "Flink version, major.minor")
	onHost  = flag.Bool("host", false, "run Flink as processes, not on kind")
	rounds  = flag.Int("rounds", 3, "how often each event happens")
	mib     = flag.Int("state", 1024, "the large state, in MiB")
	logs    = flag.String("logs", "", "directory for all logs after each event")

	kube *kind.Platform
)

const sizing = `  checkpointing: {interval: 1s}
  jobManager: {cpu: "0.1", memory: 1Gi}
  taskManager: {cpu: "0.1", memory: 2Gi, slots: 2}`

// setting is a column of the table.
type setting struct {
	name     string
	stateMiB int
	// cpuLimitFactor multiplies a small request, so that two runs fit on a node with two cores.
	cpuLimitFactor int
}

func TestMain(m *testing.M) {
	if flag.Parse(); *onHost {
		m.Run()
	} else if err := kind.Run(context.Background(), kind.Options{Version: *version}, func(p *kind.Platform) { kube = p; m.Run() }); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func TestGaps(t *testing.T) {
	settings := []setting{{"little state", 0, 20}, {fmt.Sprintf("%d MiB in RocksDB", *mib), *mib, 20}}
	if !*onHost {
		settings = append(settings, setting{"default CPU limit", 0, 5})
	}
	results := &table{gaps: map[[2]string][]time.Duration{}}
	for _, s := range settings {
		t.Run(s.name, func(t *testing.T) { measure(t, s, results) })
	}
	fmt.Printf("\n%s\n\n", results.markdown(events()))
}

func measure(t *testing.T, s setting, results *table) {
	env, broker := setup(t, s)
	job := newJob(t, env, broker)
	if s.stateMiB > 0 {
		addBallast(t, broker, job, s.stateMiB)
	}
	producer, consumer := broker.Produce(t, "in", 100), broker.Consume(t, "out")
	job.Start(t)
	job.WaitFlink(t, "the whole state", func(f framework.FlinkJob) bool {
		return s.stateMiB == 0 || f.StateBytes >= int64(s.stateMiB)<<20 && broker.Lag(t, "ballast", "ballast") == 0
	})
	consumer.WaitFor(t, producer)
	for range *rounds {
		for _, e := range events() {
			t.Run(e.name, func(t *testing.T) {
				job.WaitProcesses(t, job.Spec.Cluster, 2) // the run before has ended
				since := time.Now()
				e.happen(t, env, job)
				consumer.WaitFor(t, producer)
				gap := consumer.LongestGap(since)
				results.add(s.name, e.name, gap)
				t.Logf("%.1f s", gap.Seconds())
				if *logs != "" {
					framework.Must(t, env.SaveLogs(t.Context(), filepath.Join(*logs, t.Name())))
				}
			})
		}
	}
	t.Log(consumer.Check(t, producer))
}

func setup(t *testing.T, s setting) (*framework.Env, *kafka.Broker) {
	options := kafka.Options{Topics: []string{"in", "out", "ballast"}}
	if *onHost {
		bin := t.TempDir()
		framework.Must(t, host.Build(t.Context(), bin))
		return host.New(t, bin, *version), kafka.Start(t, options)
	}
	for i := range kube.Customers {
		kube.UpgradeAgent(t, kube.Name(i), map[string]any{"flink": map[string]any{"cpuLimitFactor": s.cpuLimitFactor}})
	}
	env := kube.New(t)
	return env, kube.StartKafka(t, options)
}
