//go:build e2e

package suite

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

const restInterval = 3 * time.Second

// quietJob copies rows between two topics, exactly once. It gets a row only when a test sends one.
type quietJob struct {
	*framework.Job

	env    *framework.Env
	broker *kafka.Broker
	out    *kafka.Consumer
	sent   int64
}

func newQuietJob(t *testing.T) *quietJob {
	t.Helper()
	env := setup(t)
	b := startKafka(t, env, kafka.Options{Topics: []string{"in", "out", "sessions"}, TransactionVersion: 2})
	j := &quietJob{Job: b.NewJob(t, env, "in", "out"), env: env, broker: b, out: b.Consume(t, "out")}
	j.Spec.Sizing = strings.Replace(j.Spec.Sizing, "interval: 2s", "interval: "+restInterval.String(), 1)
	return j
}

// copiesARow returns long before the longest rest would end.
func (j *quietJob) copiesARow(t *testing.T) {
	t.Helper()
	j.broker.Send(t, "in", fmt.Sprintf(`{"n": %d, "k": 0}`, j.sent))
	j.sent++
	framework.Eventually(t, fmt.Sprint("row ", j.sent), func(context.Context) error {
		return framework.Unless(int64(len(j.out.Rows())) >= j.sent, nil, "the consumer has %d", len(j.out.Rows()))
	})
	if rows := j.out.Rows(); int64(len(rows)) != j.sent || rows[j.sent-1].N != j.sent-1 || rows[j.sent-1].Count != j.sent {
		t.Fatalf("want %d rows that count up, got %+v", j.sent, rows)
	}
}
