package reconcile

import (
	"cmp"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	// startHolds is how long a start keeps others waiting. A longer one hangs, or waits for its storage, and needs little CPU.
	startHolds = 45 * time.Second
	// othersNoticeIn is how long jobs that have failed together take to ask for their turn.
	othersNoticeIn = 3 * time.Second
)

// starts lets only so many jobs start at once, the highest priority first. The zero value is ready, and all of it can be lost.
type starts struct {
	mu sync.Mutex
	of map[string]start // by uid; it has each job
}

type start struct {
	priority   int32
	waitsSince time.Time // zero: it does not wait for a turn
	beganAt    time.Time // zero: it does not start
}

// take reports whether a job may begin a run now. If not, it waits in line until its next set without waits.
func (s *starts) take(uid string, priority int32, atOnce int, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := start{priority: priority, waitsSince: cmp.Or(s.of[uid].waitsSince, now)}
	ahead := 0
	for other, o := range s.of {
		isStarting := !o.beganAt.IsZero() && now.Sub(o.beganAt) < startHolds
		comesFirst := cmp.Or(cmp.Compare(own.priority, o.priority), o.waitsSince.Compare(own.waitsSince), cmp.Compare(other, uid)) < 0
		mayAskSoon := o.priority > own.priority && now.Sub(own.waitsSince) < othersNoticeIn
		if other != uid && (isStarting || mayAskSoon || comesFirst && !o.waitsSince.IsZero()) {
			ahead++
		}
	}
	if ahead < atOnce {
		own = start{priority: priority, beganAt: now}
	}
	s.put(uid, own)
	return ahead < atOnce
}

// set records what a pass has decided for a job.
func (s *starts) set(uid string, priority int32, p plan.Plan, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, own := s.of[uid], start{priority: priority}
	if p.Situation == plan.AwaitingTurn {
		own.waitsSince = before.waitsSince
	} else if isComingUp(p.Memory.Current) {
		own.beganAt = cmp.Or(before.beganAt, now)
	}
	s.put(uid, own)
}

func (s *starts) put(uid string, own start) {
	if s.of == nil {
		s.of = map[string]start{}
	}
	s.of[uid] = own
}

func (s *starts) forget(uid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.of, uid)
}

func isComingUp(c *plan.RunRecord) bool {
	return c != nil && c.End == nil && c.Phase != plan.PhaseProven
}

// beginsRun reports whether a plan brings up a new Flink for a job that has none. A successor that is warm already needs no turn.
func beginsRun(before plan.Memory, p plan.Plan) bool {
	return isComingUp(p.Memory.Current) && p.Memory.LastRun != before.LastRun && p.Memory.Current.Run.Run == p.Memory.LastRun
}
