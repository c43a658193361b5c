//go:build e2e

package suite

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// commitsRead is longer than an agent reads the failed commits of a restored job that completes checkpoints.
const commitsRead = 15 * time.Second

// kafkaPipeline is an exactly-once job between two topics, under steady input. Its methods are what can happen to it.
type kafkaPipeline struct {
	env    *framework.Env
	job    *framework.Job
	broker *kafka.Broker
	in     *kafka.Producer
	out    *kafka.Consumer
}

func newKafkaPipeline(t *testing.T, transactionVersion int) *kafkaPipeline {
	t.Helper()
	env := setup(t)
	b := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}, Login: true, TransactionVersion: transactionVersion})
	return &kafkaPipeline{env: env, broker: b, job: b.NewJob(t, env, "in", "out"), in: b.Produce(t, "in", 20), out: b.Consume(t, "out")}
}

func TestKafka(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	steps := []func(*testing.T){p.edit, p.move, p.rescale}
	if !kafkaFaultsRunApart {
		steps = append(steps, p.faults()...)
	}
	p.through(t, byLength(steps[:2], steps)...)
}

func TestKafkaWithTransactionVersion1(t *testing.T) {
	p := newKafkaPipeline(t, 1)
	p.through(t, p.rescale, p.brokerOutage)
}

func TestKafkaInASharedFlink(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	p.job.Spec.Parallelism = 2
	p.job.Spec.Extra += "  shareWith: kafka\n"
	p.through(t, p.rescale, p.suspend)
}

func TestKafkaWrongPasswordIsRolledBack(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	literal := strings.ReplaceAll(p.job.Manifest(), "$("+kafka.PasswordVariable+")", "made-up-1")
	p.env.RunFails(t, "$(", literal, "apply", "-f", "-")
	p.through(t, p.wrongPassword)
}

// The stop completes although its transaction has timed out, so a completed stop alone proves no commit.
func TestKafkaTrueLossIsReported(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}, Login: true})
	job, out := broker.NewJob(t, env, "in", "out"), broker.Consume(t, "out")
	good := job.Spec
	job.Spec.SQL = strings.Replace(good.SQL, "'900000'", "'5000'", 1)
	job.Spec.Sizing = strings.Replace(good.Sizing, "interval: 2s", "interval: 1h", 1)
	job.Spec.Extra += "  flinkConfiguration: {execution.checkpointing.min-pause: 1h}\n" // also before the first one
	job.Start(t)
	broker.Send(t, "in", `{"n": 0, "k": 0}`)
	framework.Eventually(t, "the timeout of the transaction", func(ctx context.Context) error {
		aborted, err := broker.Admin.ListTransactions(ctx, nil, []string{"CompleteAbort"})
		return framework.Unless(len(aborted) > 0, err, "none is aborted")
	})

	job.Spec = good
	job.Upgrade(t)
	job.WaitUpTo(t, time.Minute, "warned of", func(o framework.Object) bool { return o.Status.Has("PossibleLoss") })
	job.WaitWhy(t, "could not commit 1 committable")
	broker.Send(t, "in", `{"n": 10, "k": 0}`)
	framework.Eventually(t, "a row", func(context.Context) error { return framework.Unless(len(out.Rows()) > 0, nil, "there is none") })
	if first := out.Rows()[0]; first.N != 10 || first.Count != 2 {
		t.Errorf("the first row is %s, so none was lost", first.Value)
	}
}

// through starts the job. No step may lose or repeat a row, or warn of a loss.
func (p *kafkaPipeline) through(t *testing.T, steps ...func(*testing.T)) {
	t.Helper()
	p.job.Start(t)
	p.out.WaitFor(t, p.in)
	alarms := map[int]string{}
	for i, step := range steps {
		began := time.Now()
		step(t)
		p.out.WaitFor(t, p.in)
		framework.During(t, commitsRead, func() {
			if p.job.Refresh(t); p.job.Status.Has("PossibleLoss") {
				alarms[i+1] = p.job.Status.Message
			}
		})
		t.Logf("step %d: no output for %.1f s", i+1, p.out.LongestGap(began).Seconds())
	}
	t.Logf("%s false_alarms=%d", p.out.Check(t, p.in), len(alarms))
	if len(alarms) > 0 {
		t.Errorf("false alarms by step: %v", alarms)
	}
}

func (p *kafkaPipeline) edit(t *testing.T) {
	p.job.Spec.SQL = strings.Replace(p.job.Spec.SQL, "WHERE", fmt.Sprintf("WHERE k <> -%d AND", p.job.Metadata.Generation), 1)
	p.job.Upgrade(t)
}

func (p *kafkaPipeline) move(t *testing.T) {
	p.env.Run(t, "move", p.job.Name, "--to", p.env.Clusters[1], timeout)
	waitMoved(t, p.job, p.env.Clusters[1])
}

func (p *kafkaPipeline) rescale(t *testing.T) {
	p.job.Spec.Rescale()
	p.job.Upgrade(t)
}

func (p *kafkaPipeline) suspend(t *testing.T) {
	p.job.Suspend(t)
	p.job.Resume(t)
}

func (p *kafkaPipeline) faults() []func(*testing.T) {
	return []func(*testing.T){p.killTaskManager, p.killAll, p.brokerOutage}
}

// settle keeps the next fault from being held against the last edit.
func (p *kafkaPipeline) settle(t *testing.T) framework.FlinkJob {
	p.job.Wait(t, "settled", func(o framework.Object) bool {
		return slices.Contains(o.Status.SettledGenerations, o.Metadata.Generation)
	})
	return p.job.WaitCheckpoint(t)
}

func (p *kafkaPipeline) killTaskManager(t *testing.T) {
	before := p.settle(t)
	p.job.Kill(t, framework.TaskManager, 1)
	p.job.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores })
	p.job.WaitReported(t)
}

func (p *kafkaPipeline) killAll(t *testing.T) {
	before := p.settle(t)
	p.job.Kill(t, framework.AllRoles, 2)
	p.job.WaitRecovered(t, before)
	p.job.WaitReported(t)
	if p.env.HighAvailability && p.job.Status.Flink.JobID != before.ID {
		t.Errorf("run %d has replaced the run whose JobManager should have brought the job back", p.job.Status.Run)
	}
}

// brokerOutage lasts until the clients have given up, and Flink has restored the job.
func (p *kafkaPipeline) brokerOutage(t *testing.T) {
	before := p.settle(t)
	p.broker.Stop()
	p.job.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Restores > before.Restores })
	p.broker.StartAgain(t)
	p.out.WaitFor(t, p.in)
	p.job.WaitReported(t)
}

// wrongPassword follows a good edit, to which the job must return. Without a check, the version starts.
func (p *kafkaPipeline) wrongPassword(t *testing.T) {
	p.settle(t)
	p.edit(t)
	p.settle(t)
	good := p.job.Metadata.Generation
	variable := "$(" + kafka.PasswordVariable + ")"
	p.job.Spec.SQL = strings.ReplaceAll(p.job.Spec.SQL, variable, variable+variable)
	p.job.Spec.Extra += "  check: never\n"
	p.job.Apply(t)
	p.job.Wait(t, "rolled back", func(o framework.Object) bool {
		return o.Status.Situation == "PreflightRefused" && o.Status.State == "Running"
	})
	if s := p.job.Status; s.ObservedGeneration != good {
		t.Errorf("it runs generation %d, want %d: %s", s.ObservedGeneration, good, s.Message)
	}
	p.job.WaitWhy(t, "Invalid username or password")
}
