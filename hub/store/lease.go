package store

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// renewals is how often a lease is renewed within its length.
const renewals = 6

var errLeaseEnded = errors.New("the lease was not renewed in time")

// lease is a leader's time. Here it counts from before each request, so it ends before the database gives it to another.
// It keeps a former leader from answering reads; writes are fenced by the database.
type lease struct {
	ctx     context.Context // ends with the lease
	lose    context.CancelCauseFunc
	length  time.Duration
	renew   func(ctx context.Context, length time.Duration) error
	end     atomic.Pointer[time.Time]
	stop    context.CancelFunc
	stopped chan struct{}
}

// holdLease renews a lease that was asked for at a time, until it is lost or released.
func holdLease(ctx context.Context, asked time.Time, length time.Duration, renew func(context.Context, time.Duration) error) *lease {
	l := &lease{length: length, renew: renew, stopped: make(chan struct{})}
	l.ctx, l.lose = context.WithCancelCause(context.WithoutCancel(ctx))
	l.end.Store(new(asked.Add(length)))
	var renewing context.Context
	renewing, l.stop = context.WithCancel(l.ctx)
	go l.keep(renewing.Done())
	return l
}

func (l *lease) keep(stop <-chan struct{}) {
	defer close(l.stopped)
	tick := time.NewTicker(l.length / renewals)
	defer tick.Stop()
	var failure error
	for {
		select {
		case <-stop:
			return
		case <-tick.C:
		}
		asked, end := time.Now(), *l.end.Load()
		if !asked.Before(end) {
			l.lose(errors.Join(errLeaseEnded, failure))
			return
		}
		ctx, cancel := context.WithTimeout(l.ctx, min(l.length/2, end.Sub(asked)))
		failure = l.renew(ctx, l.length)
		cancel()
		if failure == nil {
			l.end.Store(new(asked.Add(l.length)))
		} else if errors.Is(failure, postgres.ErrFenced) {
			l.lose(failure)
		}
	}
}

// check says why the lease is over; nil: it holds.
func (l *lease) check() error {
	if !time.Now().Before(*l.end.Load()) {
		l.lose(errLeaseEnded)
	}
	return context.Cause(l.ctx)
}

// release lets another replica lead at once. If the database does not answer, the lease ends by itself.
func (l *lease) release() {
	l.stop()
	<-l.stopped // a renewal must not arrive after the release
	l.lose(errors.New("the lease was released"))
	ctx, cancel := context.WithTimeout(context.WithoutCancel(l.ctx), l.length/renewals)
	defer cancel()
	_ = l.renew(ctx, 0)
}

// Leading returns nil while this store may answer for the hub. With bbolt that is always.
func (s *Store) Leading() error {
	if s.lease == nil {
		return nil
	}
	return s.lease.check()
}

// watchLease fails when the lease is lost.
func (s *Store) watchLease(ctx context.Context) error {
	var lost <-chan struct{}
	if s.lease != nil {
		lost = s.lease.ctx.Done()
	}
	select {
	case <-ctx.Done():
		return nil
	case <-lost:
		return fmt.Errorf("stop leading: %w", s.Leading())
	}
}
