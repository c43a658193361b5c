//go:build e2e

package jobs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

const failoverAfter = 30 * time.Second

// TestFailover compares the gap after a cluster is killed with spec.failover.after and the time from a new job's apply to its first row.
func TestFailover(t *testing.T) {
	var starts, gaps figures
	for range *rounds {
		t.Run("killed", func(t *testing.T) {
			env, broker := setup(t, current)
			if !*onHost {
				kube.SecondCluster(t)
			}
			job := newJob(t, env, broker)
			job.Spec.Cluster = env.Clusters[1] // the first has the hub
			job.Spec.Extra += fmt.Sprintf("  failover: {mode: auto, after: %s}\n", failoverAfter)
			producer, consumer := broker.Produce(t, "in", 100), broker.Consume(t, "out")
			applied := time.Now()
			job.Start(t)
			consumer.WaitFor(t, producer)
			starts = append(starts, consumer.Rows()[0].Arrived.Sub(applied).Seconds())

			job.Wait(t, "fenced", func(o framework.Object) bool { return o.Status.Fence.On })
			killed := time.Now()
			env.Crash(t, env.Clusters[1])
			job.Spec.Cluster = env.Clusters[0]
			job.WaitNewRun(t)
			consumer.WaitFor(t, producer)
			gaps = append(gaps, consumer.LongestGap(killed).Seconds())
			t.Logf("first start %.1f s, gap %.1f s, %s", starts[len(starts)-1], gaps[len(gaps)-1], consumer.Check(t, producer))
		})
	}
	if t.Failed() {
		return
	}
	slices.Sort(starts)
	slices.Sort(gaps)
	fmt.Printf("\ncluster killed: output again after %.1f s = after (%s) + %.2f × a first start (%.1f s)\n\n",
		gaps.median(), failoverAfter, (gaps.median()-failoverAfter.Seconds())/starts.median(), starts.median())
}

const warmUp, measured = 20, 60 // checkpoints

// TestCostOfTheFence compares the time in the fence's gate with that of whole checkpoints, from their start to their commit.
// Two jobs side by side, one without a fence, differ by more than that anyway.
func TestCostOfTheFence(t *testing.T) {
	env, broker := setup(t, current)
	job := newJob(t, env, broker)
	broker.Produce(t, "in", 100)
	job.Start(t)
	first, last := waitGates(t, env, job, warmUp), waitGates(t, env, job, warmUp+measured)

	lines := completed.FindAllStringSubmatch(env.Run(t, "logs", job.Name, "--jobmanager", "--tail", "2000"), -1)
	if len(lines) < measured {
		t.Fatalf("the log has %d checkpoints, want %d", len(lines), measured)
	}
	var whole float64
	for _, line := range lines[len(lines)-measured:] {
		for _, part := range line[1:] {
			ms, _ := strconv.ParseFloat(part, 64) // digits
			whole += ms / measured
		}
	}
	gate := (last.GateNanos - first.GateNanos) / float64(last.Gates-first.Gates) / 1e6
	fmt.Printf("\nthe fence adds %.2f ms to a checkpoint of %.1f ms: %.1f %%\n\n", gate, whole-gate, 100*gate/(whole-gate))
}

var completed = regexp.MustCompile(`checkpointDuration=(\d+) ms, finalizationTime=(\d+) ms`)

type gateTimes struct {
	Gates     int
	GateNanos float64
}

// waitGates waits until so many checkpoints have passed the gate.
func waitGates(t *testing.T, env *framework.Env, job *framework.Job, want int) (times gateTimes) {
	job.WaitFlink(t, "enough checkpoints", func(f framework.FlinkJob) bool { return f.Checkpoints >= want })
	client := flinkrest.New(flinkrest.Config{HTTP: env.FlinkClient(job.Spec.Cluster)})
	framework.Must(t, client.Tool(t.Context(), job.Status.Links.FlinkUI, "FenceState", []string{job.Status.Flink.JobID}, &times))
	return times
}
