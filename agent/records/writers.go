package records

import (
	"context"
	"sync"
)

// writers lets the changes of each job go on one after another, in the order in which they came. The zero value is ready.
type writers struct {
	mu   sync.Mutex
	last map[string]*turn // by uid
}

// turn is a writer's place in the queues of some jobs.
type turn struct {
	of     *writers
	uids   []string
	before []chan struct{}
	over   chan struct{}
}

// queue never blocks. The caller has to await the turn.
func (w *writers) queue(uids ...string) *turn {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		w.last = map[string]*turn{}
	}
	t := &turn{of: w, uids: uids, over: make(chan struct{})}
	for _, uid := range uids {
		if last := w.last[uid]; last != nil && last != t {
			t.before = append(t.before, last.over)
		}
		w.last[uid] = t
	}

	return t
}

// await returns nil when the caller is the only writer of the jobs, until it calls end. After an error the turn ends by itself.
func (t *turn) await(ctx context.Context) error {
	for _, over := range t.before {
		select {
		case <-over:
		case <-ctx.Done():
			go func() {
				for _, over := range t.before {
					<-over
				}
				t.end()
			}()

			return ctx.Err()
		}
	}

	return nil
}

func (t *turn) end() {
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	for _, uid := range t.uids {
		if t.of.last[uid] == t {
			delete(t.of.last, uid)
		}
	}
	close(t.over)
}
