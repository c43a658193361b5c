package autoscale

import (
	"math"
	"time"
)

// backlog is the rule that Palo Alto Networks described in 2023 for its 10,000 jobs. We assume that it looks each minute.
type backlog struct{}

func (backlog) look(s seen) int32 {
	const (
		slow, quick = 120, 10 // seconds to read the backlog
		drain       = 60      // seconds in which it is to be read
		hot, cool   = 0.9, 0.7
	)
	if s.now.Unix()%60 != 0 {
		return 0
	}
	m, ok := signalsOf(s.window, time.Minute)
	if !ok {
		return 0
	}
	tasks, wait, cpu := float64(s.tasks), m.lag/m.read, m.fullest()
	growing := m.growth > 0.01*m.read
	switch {
	case wait > slow || cpu > hot:
		tasks *= max(m.growth/m.read, 0) + 1 + wait/drain
	case cpu < cool && wait < quick && !growing:
		tasks *= cpu / cool
	default:
		return 0
	}
	return min(max(int32(math.Ceil(min(tasks, 1e6))), s.of.low), s.of.high)
}
