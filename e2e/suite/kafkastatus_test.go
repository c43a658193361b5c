//go:build e2e && !kind

package suite

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

func TestKafkaStatusWithoutABroker(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}})
	producer, consumer := broker.Produce(t, "in", 20), broker.Consume(t, "out")
	job := broker.NewJob(t, env, "in", "out").Start(t)
	consumer.WaitFor(t, producer)

	broker.Stop()
	job.WaitUpTo(t, 2*time.Minute, "Stalled", stalled)
	job.WaitWhy(t, "Kafka does not answer")
	framework.During(t, byLength(3*time.Minute, 7*time.Minute), func() {
		job.Refresh(t)
		checkStalled(t, job.Status, "Kafka does not answer")
	})
	if said := env.Run(t, "decisions", job.Name); strings.Contains(said, "does not know") || strings.Contains(said, "Stopped") {
		t.Errorf("decisions:\n%s", said)
	}

	broker.StartAgain(t)
	job.WaitReady(t)
	consumer.Check(t, producer)
}

// The job is stopped twice: it returns by itself once its topic exists, and after an edit that skips the bad row.
func TestKafkaStatusWithAMissingTopicAndABadRow(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"out"}})
	job := broker.NewJob(t, env, "in", "out")
	job.Apply(t)
	waitStopped(t, job, "table src", "topics [in]", "does not exist")

	broker.CreateTopics(t, "in")
	producer, consumer := broker.Produce(t, "in", 20), broker.Consume(t, "out")
	job.WaitReady(t)
	consumer.Check(t, producer) // it ends the input: healing stops no job whose other partition advances

	broker.Send(t, "in", "no JSON")
	waitStopped(t, job, "table src", "Failed to deserialize", "JsonParseException")
	job.Spec.SQL = strings.Replace(job.Spec.SQL, "'format' = 'json'", "'format' = 'json', 'json.ignore-parse-errors' = 'true'", 1)
	job.Apply(t)
	job.WaitReady(t)
	framework.Eventually(t, "a checkpoint behind the bad row", func(context.Context) error {
		lag := broker.Lag(t, job.Name, "in")
		return framework.Unless(lag == 0, nil, "the lag is %d", lag)
	})
	consumer.Check(t, producer)
}

func stalled(o framework.Object) bool { return o.Status.Has("Stalled") }

// waitStopped follows a crash loop from its first failure until healing has stopped the job.
func waitStopped(t *testing.T, job *framework.Job, says ...string) {
	t.Helper()
	job.WaitWhy(t, says[len(says)-1])
	job.WaitUpTo(t, 2*time.Minute, "Stalled", func(o framework.Object) bool {
		if o.Ready() {
			t.Fatalf("Ready in a crash loop: %s", o.Status.Message)
		}
		return stalled(o)
	})
	job.WaitUpTo(t, 8*time.Minute, "stopped", func(o framework.Object) bool {
		checkStalled(t, o.Status, says...)
		return o.Status.State == "Failed"
	})
	t.Log(job.Status.Message)
}

func checkStalled(t *testing.T, s framework.Status, says ...string) {
	t.Helper()
	for _, want := range says {
		if s.Has("Ready") || !s.Has("Stalled") || !strings.Contains(s.Message, want) || strings.Contains(s.Message, "slots") {
			t.Fatalf("want Stalled with %q, got %v: %s", want, s.Conditions, s.Message)
		}
	}
}
