package reconcile

import (
	"cmp"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	// startHolds is how long a start with a core of its own keeps others waiting. A longer one hangs, or waits for its storage.
	startHolds = 35 * time.Second
	// startsPerCore is the most that a core carries.
	startsPerCore = 4
	// othersNoticeIn is how long jobs that have failed together take to ask for their turn.
	othersNoticeIn = 3 * time.Second
)

// starts lets only so many jobs start at once, the highest priority first. The zero value is ready, and all of it can be lost.
type starts struct {
	mu    sync.Mutex
	of    map[string]start // by uid; it has each job
	crowd int              // the most jobs that have waited or started at once, since none did
}

type start struct {
	priority   int32
	waitsSince time.Time // zero: it does not wait for a turn
	beganAt    time.Time // zero: it does not start
}

// findLimits lets about half of a crowd start at once. Jobs that run again take CPU from those that start, so many small turns would
// bring the last job back much later.
func (s *starts) findLimits(cores int) (atOnce int, holds time.Duration) {
	atOnce = min(max(s.crowd/2+1, cores), startsPerCore*cores)
	return atOnce, startHolds * time.Duration(atOnce) / time.Duration(cores)
}

// take reports whether a job may begin a run now. If not, it waits in line until a pass decides something else for it.
func (s *starts) take(uid string, priority int32, cores int, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := start{priority: priority, waitsSince: cmp.Or(s.of[uid].waitsSince, now)}
	s.put(uid, own)
	atOnce, holds := s.findLimits(cores)
	ahead := 0
	for other, o := range s.of {
		isStarting := !o.beganAt.IsZero() && now.Sub(o.beganAt) < holds
		comesFirst := cmp.Or(cmp.Compare(own.priority, o.priority), o.waitsSince.Compare(own.waitsSince), cmp.Compare(other, uid)) < 0
		mayAskSoon := o.priority > own.priority && now.Sub(own.waitsSince) < othersNoticeIn
		waitsAhead := comesFirst && !o.waitsSince.IsZero()
		if isAhead := isStarting || mayAskSoon || waitsAhead; isAhead && other != uid {
			ahead++
		}
	}
	if ahead < atOnce {
		s.put(uid, start{priority: priority, beganAt: now})
	}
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
	before := s.of[uid]
	s.of[uid] = own
	if before.isDown() == own.isDown() {
		return
	}
	down := 0
	for _, o := range s.of {
		if o.isDown() {
			down++
		}
	}
	s.crowd = max(s.crowd, down)
	if down == 0 {
		s.crowd = 0
	}
}

func (s start) isDown() bool { return !s.waitsSince.IsZero() || !s.beganAt.IsZero() }

func (s *starts) forget(uid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.put(uid, start{})
	delete(s.of, uid)
}

func isComingUp(c *plan.RunRecord) bool {
	return c != nil && c.End == nil && c.Phase != plan.PhaseProven
}

// beginsRun reports whether a plan brings up a new Flink for a job that has none. A successor that is warm already needs no turn.
func beginsRun(before plan.Memory, p plan.Plan) bool {
	return isComingUp(p.Memory.Current) && p.Memory.LastRun != before.LastRun && p.Memory.Current.Run.Run == p.Memory.LastRun
}
