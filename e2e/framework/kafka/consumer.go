package kafka

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Consumer reads a topic from its beginning, and keeps all rows.
type Consumer struct {
	mu   sync.Mutex
	rows Rows
}

// Consume starts to read with read_committed.
func (b *Broker) Consume(tb testing.TB, topic string) *Consumer {
	tb.Helper()
	return b.consume(tb, topic, kgo.ReadCommitted())
}

// ConsumeUncommitted starts to read each row when it is written, also those of transactions that will be aborted.
func (b *Broker) ConsumeUncommitted(tb testing.TB, topic string) *Consumer {
	tb.Helper()
	return b.consume(tb, topic, kgo.ReadUncommitted())
}

func (b *Broker) consume(tb testing.TB, topic string, isolation kgo.IsolationLevel) *Consumer {
	tb.Helper()
	client := b.Client(tb, kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(isolation), kgo.FetchMaxWait(500*time.Millisecond))
	c, ctx := &Consumer{}, tb.Context()
	var done sync.WaitGroup
	tb.Cleanup(done.Wait)
	done.Go(func() {
		for ctx.Err() == nil {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { // the client retries after errors
				row := Row{Arrived: time.Now(), Value: r.Value}
				if err := json.Unmarshal(r.Value, &row); err != nil {
					tb.Errorf("%s has the row %q: %v", topic, r.Value, err)
				}
				c.mu.Lock()
				defer c.mu.Unlock()
				c.rows = append(c.rows, row)
			})
		}
	})
	return c
}

// Rows returns what has arrived so far.
func (c *Consumer) Rows() Rows {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clip(c.rows)
}

// LongestGap is the longest time without a new row from a moment until now.
func (c *Consumer) LongestGap(since time.Time) time.Duration {
	return c.Rows().LongestGap(since, time.Now())
}

// WaitFor waits until the job has caught up: the row that each partition got last before this call has arrived.
func (c *Consumer) WaitFor(tb testing.TB, p *Producer) {
	tb.Helper()
	sent := p.Sent()
	must(tb, framework.Poll(tb.Context(), framework.Timeout, func(context.Context) error {
		rows, reached := c.Rows(), map[int64]bool{}
		for _, r := range rows {
			if r.N >= sent-Partitions {
				reached[r.N%Partitions] = true
			}
		}
		return framework.Unless(len(reached) == Partitions, nil, "%d of %d rows have arrived", len(rows), sent)
	}))
}

// Check stops the producer, and fails the test unless each of its rows arrives once with the right count.
func (c *Consumer) Check(tb testing.TB, p *Producer) (r Report) {
	tb.Helper()
	p.Stop()
	c.WaitFor(tb, p)
	err := framework.Poll(tb.Context(), time.Minute, func(context.Context) error { // subtasks commit one by one
		r = c.Rows().Compare(p.Sent())
		return framework.Unless(r.Missing == 0, nil, "rows are missing")
	})
	if err != nil || r != (Report{Sent: r.Sent}) {
		tb.Errorf("the output is not exactly once: %s", r)
	}
	return r
}
