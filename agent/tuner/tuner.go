package tuner

import (
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/heal"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/tune"
)

// Tuner decides about jobs. Its methods may be called from any goroutine.
type Tuner struct {
	// Figures are the newest of a job; zero: there are none. Set it before the first Next. Without it, no reservation is lowered.
	Figures func(uid string) flink.Figures

	load func(uid string) []flink.Load

	mu    sync.Mutex // guards what follows
	signs map[string][]flink.Sign
	uses  map[string]flink.Use
}

// New makes a Tuner. load is what a job did lately, oldest first.
func New(load func(uid string) []flink.Load) *Tuner {
	return &Tuner{load: load, signs: map[string][]flink.Sign{}, uses: map[string]flink.Use{}}
}

// Next is what is to be remembered of the decisions about a job after it was looked at.
func (t *Tuner) Next(o flink.Order, seen flink.Observed, m plan.Memory, now time.Time) flink.Tuning {
	alike, jobs := t.alike(o.UID, m.Tuning.Signs, now)
	next := tune.Next(tune.Case{Order: o, Seen: seen, Memory: m, Window: t.load(o.UID), Alike: alike, Jobs: jobs, Now: now, Use: t.followUse(o, m, now)})
	t.mu.Lock()
	defer t.mu.Unlock()
	t.signs[o.UID] = next.Signs
	return next
}

// Forget drops a job that is gone.
func (t *Tuner) Forget(uid string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.signs, uid)
	delete(t.uses, uid)
}

// followUse keeps since when a job is quiet. A record of that would cost a write for each burst of rows.
func (t *Tuner) followUse(o flink.Order, m plan.Memory, now time.Time) flink.Use {
	if t.Figures == nil {
		return flink.Use{}
	}
	o.Spec = o.Spec.Tuned(m.Tuning.Overrides)
	newest := t.Figures(o.UID)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.uses[o.UID] = tune.NextUse(t.uses[o.UID], o, newest, now)
	return t.uses[o.UID]
}

// alike counts the other jobs that lately failed as this one did, and all jobs.
func (t *Tuner) alike(uid string, signs []flink.Sign, now time.Time) (alike, jobs int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for other, have := range t.signs {
		if other != uid && heal.Alike(signs, have, now) {
			alike++
		}
	}
	return alike, len(t.signs)
}
