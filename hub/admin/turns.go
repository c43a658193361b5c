package admin

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// What one account without a role in the hub may take of it.
const (
	maxOpenCalls = 500 // streams and waiting calls too
	maxAtWork    = 4
	maxTurnWait  = 10 * time.Second

	mostCredit  = 5 * time.Second // of work that needs no pause
	leastCharge = 200 * time.Microsecond
	chargeOfKiB = 20 * time.Microsecond // of an answer; the time that its reader takes is not charged
)

// budget is the time that the hub owes an account. It grows by a share of the time, and shrinks while any of its calls is at work.
type budget struct {
	share  float64
	credit time.Duration
	atWork int
	asOf   time.Time
}

// at returns the budget of a later moment. The debt is limited, so a caller that makes one call at a time is never refused.
func (b budget) at(now time.Time) budget {
	passed := now.Sub(b.asOf)
	b.credit += time.Duration(float64(passed) * b.share)
	if b.atWork > 0 {
		b.credit -= passed
	}
	b.credit, b.asOf = min(max(b.credit, -time.Duration(float64(maxTurnWait/2)*b.share)), mostCredit), now

	return b
}

// pause is how long the next call waits.
func (b budget) pause() time.Duration { return max(time.Duration(float64(-b.credit)/b.share), 0) }

// account makes the calls of one tenant take turns, so that the hub has time and memory left for the others.
type account struct {
	name  string
	slots chan struct{} // of the calls that are at work, or next

	mu     sync.Mutex // guards those below
	open   int
	budget budget
}

// accounts are those that have called. They are as many as there are tenants and people.
type accounts struct {
	share float64
	all   sync.Map // name → *account
}

// open counts a call until done is called. A caller with a role in the hub has no account: nil, whose methods do nothing.
func (as *accounts) open(p access.Principal) (a *account, done func(), err error) {
	if ofHub(p) {
		return nil, func() {}, nil
	}
	found, ok := as.all.Load(p.Account())
	if !ok {
		found, _ = as.all.LoadOrStore(p.Account(), &account{
			name: p.Account(), slots: make(chan struct{}, maxAtWork), budget: budget{share: as.share, credit: mostCredit, asOf: time.Now()},
		})
	}
	a = found.(*account)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.open >= maxOpenCalls {
		return nil, nil, fmt.Errorf("%w: %s may have %d open at once; nothing was changed, try again", access.ErrTooManyCalls, a.name, maxOpenCalls)
	}
	a.open++

	return a, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.open--
	}, nil
}

// turn is one stretch of work for an account. It has a slot until its end.
type turn struct {
	account *account
	worked  sync.Once
	ended   sync.Once
}

// takeTurn waits until the account has a slot and no debt.
func (a *account) takeTurn(ctx context.Context) (*turn, error) {
	if a == nil {
		return &turn{}, nil
	}
	select {
	case a.slots <- struct{}{}:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	for {
		pause := a.begin()
		if pause == 0 {
			return &turn{account: a}, nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			<-a.slots

			return nil, context.Cause(ctx)
		}
	}
}

// takeTurnSoon refuses a call that would wait for too long.
func (a *account) takeTurnSoon(ctx context.Context) (*turn, error) {
	if a == nil {
		return &turn{}, nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, maxTurnWait, fmt.Errorf(
		"%w: the other calls of %s take all of its share of the hub's time; nothing was changed, try again", access.ErrTooManyCalls, a.name))
	defer cancel()

	return a.takeTurn(ctx)
}

// begin starts the clock, unless it returns a pause.
func (a *account) begin() (pause time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.budget = a.budget.at(time.Now())
	if pause = a.budget.pause(); pause == 0 {
		a.budget.atWork++
	}

	return pause
}

// charge takes the time for a message that is not measured.
func (a *account) charge(bytes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.budget = a.budget.at(time.Now())
	a.budget.credit -= leastCharge + time.Duration(bytes>>10)*chargeOfKiB
}

// stopClock keeps the slot, since the answer is still in memory.
func (t *turn) stopClock() {
	if a := t.account; a != nil {
		t.worked.Do(func() {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.budget = a.budget.at(time.Now())
			a.budget.atWork--
		})
	}
}

func (t *turn) end() {
	if t.account != nil {
		t.stopClock()
		t.ended.Do(func() { <-t.account.slots })
	}
}

type accountKey struct{}

func accountIn(ctx context.Context) *account {
	a, _ := ctx.Value(accountKey{}).(*account)

	return a
}
