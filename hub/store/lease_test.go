package store

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

func TestALeaseEndsHereBeforeTheDatabaseGivesItAway(t *testing.T) {
	const length = 3 * time.Second
	away := errors.New("connection refused")
	for name, c := range map[string]struct {
		answer func(context.Context) error
		lost   time.Duration // after the last renewal
	}{
		"errors":  {func(context.Context) error { return away }, length},
		"silence": {func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }, length},
		"fenced":  {func(context.Context) error { return postgres.ErrFenced }, length / renewals},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var broken atomic.Bool
				l := holdLease(t.Context(), time.Now(), length, func(ctx context.Context, _ time.Duration) error {
					if broken.Load() {
						return c.answer(ctx)
					}
					return nil
				})
				defer l.release()
				time.Sleep(time.Minute)
				synctest.Wait()
				if err := l.check(); err != nil {
					t.Fatalf("while it is renewed: %v", err)
				}
				broken.Store(true)
				renewed := time.Now()
				if <-l.ctx.Done(); time.Since(renewed) != c.lost || l.check() == nil {
					t.Errorf("lost after %s (%v), want %s", time.Since(renewed), l.check(), c.lost)
				}
			})
		})
	}
}
