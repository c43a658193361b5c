package admin

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

func callerOf(tenant, name string) access.Principal {
	return access.Principal{Name: name, Grants: []access.Grant{{Role: access.Viewer, Scope: tenant}}}
}

// work makes one call that keeps the hub at work for some time.
func (as *accounts) work(t *testing.T, p access.Principal, takes time.Duration) error {
	t.Helper()
	a, done, err := as.open(p)
	if err != nil {
		return err
	}
	defer done()
	turn, err := a.takeTurnSoon(t.Context())
	if err == nil {
		time.Sleep(takes)
		turn.end()
	}

	return err
}

func TestATenantGetsItsShareOfTheTimeAndOneCallAtATimeIsNeverRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, began := &accounts{share: 0.25}, time.Now()
		for i := range 300 {
			if err := all.work(t, callerOf("acme", string(rune('a'+i%7))), 100*time.Millisecond); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began).Round(time.Second); took != 100*time.Second {
			t.Errorf("30 s of work took %s, want four times what the credit of 5 s leaves", took)
		}
		for range 2 {
			if err := all.work(t, callerOf("acme", "a"), time.Hour); err != nil {
				t.Errorf("after a long call: %v", err)
			}
		}
	})
}

func TestATenantOverItsLimitsDelaysNobodyElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, results := &accounts{share: 0.25}, make(chan error, 2*maxOpenCalls)
		var calls sync.WaitGroup
		for range cap(results) {
			calls.Go(func() { results <- all.work(t, callerOf("acme", "greedy"), time.Second) })
		}
		synctest.Wait()
		if len(results) != maxOpenCalls {
			t.Errorf("%d calls were refused at once, want those above %d", len(results), maxOpenCalls)
		}
		for _, other := range []access.Principal{callerOf("globex", "modest"), callerOf(access.Hub, "vendor")} {
			if began := time.Now(); all.work(t, other, 0) != nil || time.Since(began) > 0 {
				t.Errorf("%s had to wait", other.Name)
			}
		}
		calls.Wait()
		for range cap(results) {
			if err := <-results; err != nil && !errors.Is(err, access.ErrTooManyCalls) {
				t.Fatal(err)
			}
		}
		if err := all.work(t, callerOf("acme", "greedy"), 0); err != nil {
			t.Errorf("afterwards: %v", err)
		}
	})
}
