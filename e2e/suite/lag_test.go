//go:build e2e && !kind

package suite

import (
	"context"
	_ "embed"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
)

//go:embed testdata/Delay.java
var delaySource []byte

// jobMetrics are the figures of a job's status. A negative one is not known.
type jobMetrics struct {
	At         time.Time `json:"at"`
	Records    float64   `json:"records,string"`
	Busy       float64   `json:"busy,string"`
	Lag        float64   `json:"lag,string"`
	LagSeconds float64   `json:"lagSeconds,string"`
	LagAtLeast bool      `json:"lagAtLeast"`
}

// waitMetrics returns the first metrics of a job that ok accepts.
func waitMetrics(t *testing.T, env *framework.Env, job *framework.Job, limit time.Duration, ok func(jobMetrics) bool) (m jobMetrics) {
	t.Helper()
	began := time.Now()
	framework.Must(t, framework.Poll(framework.Context(t), limit, func(ctx context.Context) error {
		var o struct{ Status struct{ Figures jobMetrics } }
		err := env.Client.JSON(ctx, &o, "get", "job", job.Name)
		m = o.Status.Figures
		return framework.Unless(!m.At.IsZero() && ok(m), err, "the metrics of %s are %+v", job.Name, m)
	}))
	t.Logf("after %.0f s: %+v", time.Since(began).Seconds(), m)
	return m
}

// A task reads 10 rows a second, and 30 arrive in two partitions.
func TestKafkaScalingStopsAtThePartitions(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	path, err := compile.Jar(t.Context(), compile.Program{Name: "delay", Sources: fstest.MapFS{"Delay.java": {Data: delaySource}}}, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	jar, err := os.ReadFile(path)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(filepath.Join(filepath.Dir(env.Path(t, env.Defaults.Jar)), "delay.jar"), jar, 0o644))
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.SQL = broker.Tables(job.Name, "in", "out") + `CREATE TEMPORARY FUNCTION delayed AS 'Delay';
INSERT INTO dst SELECT delayed(n, 100), n / 10 + 1
FROM src /*+ OPTIONS('properties.max.poll.records' = '20', 'scan.topic-partition-discovery.interval' = '5s') */;`
	job.Spec.Sizing = "  checkpointing: {interval: 5s}\n  taskManager: {slots: 8, memory: 1Gi}"
	job.Spec.Extra += "  autoscale: {parallelism: {min: 1, max: 8}, maxLag: 30s}\n"
	job.Start(t)

	broker.Produce(t, "in", 30)
	waitMetrics(t, env, job, time.Minute, func(m jobMetrics) bool { return m.Records > 0 && m.Lag >= 0 && m.LagSeconds > 0 })
	job.WaitWhy(t, "maxLag of 30s is exceeded")
	job.WaitWhy(t, "The source has 2 Kafka partitions")
	job.WaitReady(t)
	changes := slices.DeleteFunc(job.Status.Decisions, func(d framework.Decision) bool { return len(d.Changes) == 0 })
	t.Log(env.Run(t, "decisions", job.Name, "-o", "wide"), env.Run(t, "top", "jobs"), env.Run(t, "why", job.Name))
	if job.Status.Flink.Parallelism != 2 || len(changes) != 1 || changes[0].Outcome != "Proven" {
		t.Fatalf("%d tasks after %+v, want 2 after one proven change", job.Status.Flink.Parallelism, changes)
	}
	m := waitMetrics(t, env, job, time.Minute, func(m jobMetrics) bool { return m.LagSeconds > 30 })
	truth := float64(broker.Lag(t, job.Name, "in"))
	t.Logf("the broker counts %.0f records, which arrived in %.0f s", truth, truth/30)
	if !m.LagAtLeast || m.Lag > truth || m.LagSeconds < truth/30/2 || m.LagSeconds > truth/30*2 {
		t.Errorf("%+v does not fit that", m)
	}

	added, err := broker.Admin.UpdatePartitions(t.Context(), 4, "in")
	framework.Must(t, err)
	framework.Must(t, added.Error())
	job.Wait(t, "scaled to the new partitions", func(o framework.Object) bool { return o.Ready() && o.Status.Flink.Parallelism == 4 })
	job.Wait(t, "scaled back, since they stay empty", func(o framework.Object) bool {
		return slices.ContainsFunc(o.Status.Decisions, func(d framework.Decision) bool { return d.Outcome == "Undone" })
	})
	t.Log(env.Run(t, "decisions", job.Name, "-o", "wide"))
}

func TestKafkaMetricsAreNeverStale(t *testing.T) {
	const rate = 100
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	job := broker.NewJob(t, env, "in", "out").Start(t)
	broker.Produce(t, "in", rate)
	keepsUp := func(m jobMetrics) bool {
		return math.Abs(m.Records-rate) < rate/5 && m.Lag >= 0 && m.LagSeconds >= 0 && m.LagSeconds < 5 && !m.LagAtLeast && m.Busy >= 0 && m.Busy < 0.9
	}
	waitMetrics(t, env, job, framework.Timeout, keepsUp)

	moved := time.Now()
	job.Spec.Cluster = env.Clusters[1]
	env.Run(t, "move", job.Name, "--to", job.Spec.Cluster)
	job.WaitNewRun(t)
	waitMetrics(t, env, job, time.Minute, func(m jobMetrics) bool { return m.At.After(moved) && keepsUp(m) })

	broker.Send(t, "in", "not JSON")
	framework.Eventually(t, "the failure in `top jobs`", func(ctx context.Context) error {
		top, err := env.Client.Run(ctx, "", "top", "jobs")
		row := strings.Join(strings.Fields(top), " ")
		if strings.Contains(row, "Failing") && !strings.Contains(row, " - - - - - ") {
			t.Fatalf("a failing job has numbers:\n%s", top)
		}
		return framework.Unless(strings.Contains(row, "Failing"), err, "it says:\n%s", top)
	})
}
