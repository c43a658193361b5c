package run_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

func TestSlowCallersStepAsideUpToALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool, answered := run.NewPool(2, time.Second), make(chan struct{})
		var entered atomic.Int32
		for range 20 {
			go func() {
				leave, _ := pool.Enter(t.Context())
				defer leave()
				entered.Add(1)
				<-answered
			}()
		}
		for second, want := range []int32{2, 4, 4, 4} {
			if synctest.Wait(); entered.Load() != want {
				t.Errorf("%d callers after %d s, want %d", entered.Load(), second, want)
			}
			time.Sleep(time.Second)
		}
		close(answered)
		if synctest.Wait(); entered.Load() != 20 {
			t.Errorf("only %d callers ever had a place", entered.Load())
		}
	})
}
