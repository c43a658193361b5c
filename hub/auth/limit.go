package auth

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

const (
	maxCallers = 10_000      // whose rate is remembered; the one that has been silent longest is forgotten
	maxDelay   = time.Second // of a call over the limit; one that would wait longer is refused
)

// limiter slows callers down to their rate. A caller that makes one call at a time is never refused.
type limiter struct {
	mu      sync.Mutex // guards buckets
	buckets *simplelru.LRU[string, *rate.Limiter]
}

func newLimiter() *limiter {
	buckets, _ := simplelru.NewLRU[string, *rate.Limiter](maxCallers, nil) // it fails only for a size below 1

	return &limiter{buckets: buckets}
}

func (l *limiter) admit(ctx context.Context, name string, perSecond int) error {
	turn := l.bucket(name, perSecond).Reserve()
	delay := turn.Delay()
	if delay == 0 {
		return nil
	}
	if delay > maxDelay {
		turn.Cancel()

		return fmt.Errorf("%w: %s may make %d in a second; nothing was changed, try again", access.ErrTooManyCalls, name, perSecond)
	}
	select {
	case <-time.After(delay):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l *limiter) bucket(name string, perSecond int) *rate.Limiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	b, ok := l.buckets.Get(name)
	if !ok || b.Burst() != 2*perSecond { // a person's roles can change
		b = rate.NewLimiter(rate.Limit(perSecond), 2*perSecond)
		l.buckets.Add(name, b)
	}

	return b
}
