//go:build e2e && kind

package suite

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// A job that names no CPU gives it back while it is quiet, also without the hub. It gets it again while other processes use all cores.
func TestKafkaReservationFollowsTheUse(t *testing.T) {
	env := setup(t)
	setFactor := func(factor any) {
		kube.UpgradeAgent(t, env.Clusters[0], map[string]any{"flink": map[string]any{"cpuLimitFactor": factor}})
	}
	t.Cleanup(func() { setFactor(30) }) // for the tiny requests of the other scenarios
	setFactor("auto")
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	job, out := broker.NewJob(t, env, "in", "out"), broker.Consume(t, "out")
	job.Spec.Sizing = ""
	job.Start(t)
	pods, first := kube.Pods(t, job, framework.AllRoles), job.Flink(t)
	reserves := func(want float64) {
		framework.Must(t, framework.Poll(t.Context(), 10*time.Minute, func(context.Context) error {
			cores, _ := kube.Reserved(t, job)
			return framework.Unless(cores == want, nil, "the job reserves %v cores, want %v", cores, want)
		}))
	}
	describes := func(want string) {
		framework.Eventually(t, want, func(ctx context.Context) error {
			said, err := env.Client.Run(ctx, "", "describe", "job", job.Name)
			return framework.Unless(strings.Contains(said, want), err, "describe says:\n%s", said)
		})
	}

	heal := kube.Partition(t, job.Spec.Cluster)
	reserves(0.1)
	heal()
	describes("0.1 reserved, 0.")
	t.Log(env.Run(t, "describe", "job", job.Name))

	stop := kube.UseAllCores(t, job.Spec.Cluster, kube.Pod(t, job, framework.TaskManager))
	framework.Pause(t, 40*time.Second)
	in := broker.Produce(t, "in", 5000)
	reserves(1)
	stop()
	describes(" 1 reserved")
	in.Stop()
	out.Check(t, in)

	if now := kube.Pods(t, job, framework.AllRoles); !slices.Equal(now, pods) {
		t.Errorf("the job has the pods %+v, and had %+v", now, pods)
	}
	if now := job.Flink(t); now.Restores != first.Restores || !now.Started.Equal(first.Started) {
		t.Errorf("the job has restarted: %+v, before %+v", now, first)
	}
	t.Log(env.Run(t, "decisions", job.Name, "-o", "wide"))
}
