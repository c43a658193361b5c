//go:build e2e

package jobs

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

const failoverAfter = 30 * time.Second

// TestFailover compares the gap after a cluster is killed with spec.failover.after and the time from a new job's apply to its first row.
func TestFailover(t *testing.T) {
	var starts, gaps []time.Duration
	for range *rounds {
		t.Run("killed", func(t *testing.T) {
			env, broker := setup(t, setting{cpuLimitFactor: 20})
			job := newJob(t, env, broker, "out")
			job.Spec.Extra += fmt.Sprintf("  failover: {mode: auto, after: %s}\n", failoverAfter)
			producer, consumer := broker.Produce(t, "in", 100), broker.Consume(t, "out")
			applied := time.Now()
			job.Start(t)
			consumer.WaitFor(t, producer)
			starts = append(starts, consumer.Rows()[0].Arrived.Sub(applied))

			job.Wait(t, "fenced", func(o framework.Object) bool { return o.Status.Fence.On })
			killed := time.Now()
			env.Crash(t, env.Clusters[0])
			job.Spec.Cluster = env.Clusters[1]
			job.WaitNewRun(t)
			consumer.WaitFor(t, producer)
			gaps = append(gaps, consumer.LongestGap(killed))
			t.Logf("first start %.1f s, gap %.1f s, %s", starts[len(starts)-1].Seconds(), gaps[len(gaps)-1].Seconds(), consumer.Check(t, producer))
		})
	}
	if t.Failed() {
		return
	}
	slices.Sort(starts)
	slices.Sort(gaps)
	fmt.Printf("\ncluster killed: output again after %.1f s = after (%s) + %.2f × a first start (%.1f s)\n\n",
		median(gaps), failoverAfter, (median(gaps)-failoverAfter.Seconds())/median(starts), median(starts))
}

func newJob(t *testing.T, env *framework.Env, broker *kafka.Broker, out string) *framework.Job {
	job := broker.NewJob(t, env, "in", out)
	job.Spec.Sizing, job.Spec.JavaOptions = sizing, nil
	return job
}

const warmUp, measured = 30, 100 // checkpoints

// TestCostOfTheFence runs one job with the fence and one without it side by side. Flink logs how long each checkpoint took until
// its last task had answered, and from then until its commit, which is where the fence stands.
func TestCostOfTheFence(t *testing.T) {
	env, broker := setup(t, setting{cpuLimitFactor: 20})
	with, without := newJob(t, env, broker, "out"), newJob(t, env, broker, "ballast")
	without.Spec.JavaOptions = []string{"-Dwaterwheel.fence=off"}
	broker.Produce(t, "in", 100)
	with.Start(t)
	without.Start(t)
	with.Wait(t, "fenced", func(o framework.Object) bool { return o.Status.Fence.On })
	without.Wait(t, "unfenced", func(o framework.Object) bool { return slices.Contains(o.Status.Fence.Limits, "SwitchedOff") })
	without.WaitFlink(t, "enough checkpoints", func(f framework.FlinkJob) bool { return f.Checkpoints > warmUp+measured })

	_, fenced := checkpointTimes(t, env, with)
	snapshot, plain := checkpointTimes(t, env, without)
	fmt.Printf("\nthe fence adds %.2f ms to a checkpoint of %.1f ms: %.1f %%\n\n", fenced-plain, snapshot+plain, 100*(fenced-plain)/(snapshot+plain))
}

var completed = regexp.MustCompile(`checkpointDuration=(\d+) ms, finalizationTime=(\d+) ms`)

// checkpointTimes are the means of a job's last checkpoints, in milliseconds.
func checkpointTimes(t *testing.T, env *framework.Env, job *framework.Job) (snapshot, finalization float64) {
	var lines [][]string
	framework.Eventually(t, "the log of "+job.Name, func(ctx context.Context) error {
		log, err := env.Client.Run(ctx, "", "logs", job.Name, "--tail", "2000")
		lines = completed.FindAllStringSubmatch(log, -1)
		return framework.Unless(len(lines) >= measured, err, "it has %d checkpoints", len(lines))
	})
	for _, line := range lines[len(lines)-measured:] {
		a, _ := strconv.ParseFloat(line[1], 64) // digits
		b, _ := strconv.ParseFloat(line[2], 64)
		snapshot, finalization = snapshot+a/measured, finalization+b/measured
	}
	return snapshot, finalization
}
