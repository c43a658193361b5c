package autoscale

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/scale"
)

// ours is flink/scale, called as an agent does.
type ours struct {
	downAfter string // spec.autoscale.scaleDownAfter
	needs     flink.Needs
	decisions []flink.Decision
	last      int32
	said      func(at time.Time, what string) // nil: nobody listens
}

func (o *ours) look(s seen) int32 {
	const kept = 30 // looks that an agent hands over
	c := scale.Case{
		Spec: s.of.spec(s.tasks), Window: s.window[max(len(s.window)-kept, 0):], Runs: s.runs, Decisions: o.decisions,
		Most: s.of.job.groups, Room: 1 << 50, Now: s.now, Needs: o.needs,
	}
	c.Spec.Autoscale.ScaleDownAfter = o.downAfter
	o.needs = scale.Remember(c)
	c.Needs = o.needs
	if n := len(o.decisions); n > 0 && o.decisions[n-1].Outcome == flink.Trying {
		return o.judge(c, &o.decisions[n-1])
	}
	advice := scale.Decide(c)
	d := flink.Decision{
		At: s.now, By: flink.ByAutoscale, Rule: advice.Rule, Symptom: advice.Symptom, Evidence: advice.Evidence, Changes: advice.Changes, Pace: advice.Pace,
		Outcome: flink.Trying, ProvenBy: s.now.Add(advice.ProvenBy),
	}
	if len(advice.Changes) == 0 {
		d.Outcome, d.Why = flink.Advised, advice.Holds
		o.advise(d)
		return 0
	}
	o.endAdvice(s.now)
	o.add(d)
	o.tell(s.now, fmt.Sprintf("%s %s → %s: %s: %s", d.Rule, d.Changes[0].Before, d.Changes[0].After, d.Symptom, d.Evidence))
	return parallelism(c.Spec, advice.Changes[0].After)
}

// advise notes why nothing is changed, for as long as that holds.
func (o *ours) advise(d flink.Decision) {
	if n := len(o.decisions); n > 0 && d.Rule != "" && o.decisions[n-1].EndedAt.IsZero() && o.decisions[n-1].Rule == d.Rule {
		return
	}
	o.endAdvice(d.At)
	if d.Rule != "" {
		o.add(d)
		o.tell(d.At, d.Rule+": "+d.Why)
	}
}

func (o *ours) endAdvice(now time.Time) {
	if n := len(o.decisions); n > 0 && o.decisions[n-1].EndedAt.IsZero() {
		o.decisions[n-1].EndedAt = now
		o.tell(now, o.decisions[n-1].Rule+" does not hold any more")
	}
}

func (o *ours) add(d flink.Decision) {
	o.last++
	d.ID = o.last
	o.decisions = append(o.decisions, d)
	o.decisions = o.decisions[max(len(o.decisions)-flink.MaxDecisions, 0):]
}

func (o *ours) tell(now time.Time, what string) {
	if o.said != nil {
		o.said(now, what)
	}
}

// judge ends a decision, and undoes it if it did not help.
func (o *ours) judge(c scale.Case, d *flink.Decision) int32 {
	outcome, why := scale.Judge(c, *d)
	if outcome == flink.Trying {
		return 0
	}
	d.Outcome, d.Why, d.EndedAt = outcome, why, c.Now
	o.tell(c.Now, string(outcome)+": "+why)
	if outcome == flink.Undone {
		return parallelism(c.Spec, d.Changes[0].Before)
	}
	return 0
}

func parallelism(s flink.Spec, value string) int32 {
	return s.With(flink.FieldParallelism, value).Parallelism
}
