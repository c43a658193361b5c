package autoscale

import (
	"math"
	"time"
)

// operator is our own model of the Flink Kubernetes Operator's autoscaler with its documented defaults. None of its code runs
// here, and the model has one parallelism for the whole job.
type operator struct {
	calm []advised // what it would have scaled down to in the last hour
}

type advised struct {
	at    time.Time
	tasks int32
}

// Its defaults.
const (
	window     = 15 * time.Minute
	stabilize  = 5 * time.Minute
	catchUp    = 30 * time.Minute
	restarting = 5 * time.Minute
	downDelay  = time.Hour
	oldLag     = 5 * time.Minute
	usual      = 0.7 // utilization, and its bounds
	highest    = 1.0
	lowest     = 0.4
	leastLeft  = 0.4 // of the tasks after one change
)

func (o *operator) look(s seen) int32 {
	if s.now.Sub(s.runs) < stabilize+window {
		return 0
	}
	m, ok := signalsOf(s.window, window)
	if !ok {
		return 0
	}
	to, outside := wanted(s, m)
	if !outside || to == s.tasks {
		return 0
	}
	if to > s.tasks {
		o.calm = nil
		return to
	}
	return o.later(s, to)
}

// wanted is the parallelism of the fullest vertex, and whether its load is out of bounds. The others get fewer tasks there,
// which costs nothing here.
func wanted(s seen, m signals) (tasks int32, outside bool) {
	busy := max(m.fullest(), 0.001)
	can, arrive := m.read/busy, max(m.read+m.growth, 0)
	capacity := func(utilization float64, restart bool) float64 {
		c := m.lag / catchUp.Seconds()
		if restart {
			c += arrive * restarting.Seconds() / catchUp.Seconds()
		}
		if utilization > 0 {
			c += arrive / utilization
		}
		return math.Round(c)
	}
	most := capacity(lowest, true)
	if m.lag/m.read > oldLag.Seconds() {
		most = math.Inf(1)
	}
	factor := max(capacity(usual, true)/can, leastLeft)
	tasks = min(max(int32(math.Ceil(min(factor*float64(s.tasks), 1e6))), s.of.low), s.of.high)
	return align(s, tasks), can < capacity(highest, false) || can > most
}

// align looks for a parallelism that divides the key groups better.
func align(s seen, tasks int32) int32 {
	groups, most := s.of.job.groups, s.of.high
	if groups == 0 {
		return tasks
	}
	if tasks <= s.tasks {
		most = s.tasks
	}
	for p := tasks; p <= min(most, groups); p++ {
		if groups%p == 0 || groups/p < groups/tasks {
			return p
		}
	}
	return tasks
}

// later scales down to the most that was wanted in an hour.
func (o *operator) later(s seen, to int32) int32 {
	o.calm = append(o.calm, advised{s.now, to})
	if s.now.Sub(o.calm[0].at) < downDelay {
		return 0
	}
	for _, a := range o.calm {
		to = max(to, a.tasks)
	}
	o.calm = nil
	return to
}
