package plan

import (
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// ofWorking explains a run that works: where it came from, and what its owner should know all the same.
func (p *facts) ofWorking(c *RunRecord) flink.Explanation {
	var e flink.Explanation
	switch isFirstStart := c.Run.Term == 1 && c.Run.Run == 1; {
	case !p.recent(c.PhaseSince), isFirstStart && c.Intended == "": // the message has it
	case c.Intended != "":
		e.Why = continuedFrom + kindOfSnapshot(c.Intended)
	case c.StartReason == adopted:
		e.Why = "it was " + adopted
	default:
		e.Why = "it started " + or(c.StartReason, "without state")
	}
	if !c.Recovered.IsZero() {
		e.Why += fmt.Sprintf(recoveredAt, when(c.Recovered), kindOfSnapshot(c.Restored))
	}
	e.Why += p.rescaleWords(c) + p.ofSwitch(c).Why + p.sharing(c) + p.onNodes(c) + p.digestWords(c)
	e.Quote = p.ofSwitch(c).Quote
	if j := p.look(c).REST.Job; j != nil && j.Cause != nil && j.Restarts > 0 && p.recent(j.Cause.At) {
		e = explain.WithRestarts(e, *j)
	}
	e.Why += p.scaleDownWords(c)
	e = watch.Idle(c.Idle).Explain(e)
	if p.m.Loss != nil {
		e = watch.Loss(*p.m.Loss).Explain(e)
	}
	e.Why = strings.TrimPrefix(e.Why, ". ")
	return e
}
