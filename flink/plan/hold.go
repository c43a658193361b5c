package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// held is the plan for a job that a person holds: what is seen goes into memory
// and is told, and so is what would be done. Nothing is done, and nothing that is
// only meant is remembered.
func (p *pass) held() *Plan {
	facts := p.m.clone()
	would := p.decide()
	if would.Action == nil && !would.Gone {
		facts.Said = would.Memory.Said
		would.Memory = facts
		return would
	}
	does := forgetJob
	if would.Action != nil {
		does = would.Action.Kind()
	}
	p.m = facts
	st := would.Status.State
	hold := explain.Hold(*p.seen.Hold)
	return p.say(Held, st, fmt.Sprintf(heldWould, hold, does, would.Status.Explained().Detail),
		said{settled: true, requeue: slow, about: naming(hold)})
}
