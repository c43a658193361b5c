package kafka

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Keys is how many different keys a Producer sends. All rows of a key go to one partition.
const Keys = 10

// Producer sends {"n": n, "k": n % Keys} for n = 0, 1, 2 and so on, each once, also through an outage of the broker.
type Producer struct {
	sent atomic.Int64
	stop context.CancelFunc
	done sync.WaitGroup
}

// Produce starts to send so many rows a second.
func (b *Broker) Produce(tb testing.TB, topic string, perSecond int) *Producer {
	tb.Helper()
	client, test := b.Client(tb), tb.Context()
	ctx, stop := context.WithCancel(test)
	p := &Producer{stop: stop}
	tb.Cleanup(p.Stop)
	acknowledged := func(r *kgo.Record, err error) {
		if err != nil && test.Err() == nil {
			tb.Errorf("send %s to %s: %v", r.Value, topic, err)
		}
	}
	p.done.Go(func() {
		tick := time.Tick(max(time.Second/time.Duration(perSecond), 50*time.Millisecond))
		for began := time.Now(); ctx.Err() == nil; <-tick {
			due := int64(time.Since(began).Seconds() * float64(perSecond))
			for n := p.Sent(); n <= due; n = p.sent.Add(1) {
				value := fmt.Appendf(nil, `{"n":%d,"k":%d}`, n, n%Keys)
				client.Produce(test, &kgo.Record{Topic: topic, Partition: int32(n % Partitions), Value: value}, acknowledged)
			}
		}
	})
	return p
}

// Sent counts the rows so far. The newest may still be on their way to the broker.
func (p *Producer) Sent() int64 { return p.sent.Load() }

// Stop ends the input.
func (p *Producer) Stop() {
	p.stop()
	p.done.Wait()
}
