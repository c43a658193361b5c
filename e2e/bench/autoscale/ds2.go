package autoscale

import (
	"math"
	"time"
)

// ds2 is the rule of "Three steps is all you need" (OSDI 2018): each minute, after 30 s of warm-up, each vertex gets the
// tasks that do what arrives. The paper has them busy all the time, and then no job here ever catches up after a change. So
// they are 80 % busy, as those of the clairvoyant are.
type ds2 struct{}

func (ds2) look(s seen) int32 {
	const interval, warmUp = time.Minute, 30 * time.Second
	if s.now.Sub(s.runs) < interval+warmUp || s.now.Unix()%60 != 0 {
		return 0
	}
	m, ok := signalsOf(s.window, interval)
	if !ok {
		return 0
	}
	need := float64(s.tasks) / 0.8 * m.fullest() * max(m.read+m.growth, 0) / m.read
	return min(max(int32(math.Ceil(need)), s.of.low), s.of.high)
}
