package scale

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// repeat says the same as before as long as that is true. Measurements differ from look to look, and each new advice takes the
// place of an older decision in the job's history.
func (f facts) repeat(a Advice) Advice {
	const lasts = 10 * time.Minute // what a person reads does not change sooner
	said := f.newest(func(d flink.Decision) bool {
		return d.By == flink.ByAutoscale && d.Outcome == flink.Advised && d.EndedAt.IsZero()
	})
	acts := f.Spec.Autoscale.Does() == flink.TuningOn
	switch {
	case f.partitionsChanged(said) && len(a.Changes) == 0:
		return Advice{} // ends it, so that the next advice has the new number
	case said.Rule == "" || !f.possible(said) || f.partitionsChanged(said) || acts && (len(a.Changes) > 0 || len(said.Changes) > 0):
		return a
	case a.Rule == "" && f.well(), a.Rule != "" && a.Rule != said.Rule && f.Now.Sub(said.At) > lasts:
		return a
	}
	again := Advice{Rule: said.Rule, Symptom: said.Symptom, Evidence: said.Evidence, Changes: said.Changes, Pace: said.Pace, ProvenBy: proof}
	if len(said.Changes) == 0 {
		again.Holds = said.Why
	}
	return again
}

// well reports whether the job keeps up, and has for a minute.
func (f facts) well() bool {
	minute := f.paceOf(last(f.steady, 6))
	return minute.load() < tight && minute.behind() < f.Spec.Autoscale.Behind()/4
}

// possible reports whether what was advised can still be done.
func (f facts) possible(d flink.Decision) bool {
	if len(d.Changes) == 0 {
		return d.Why != ""
	}
	c := d.Changes[0]
	_, to := tasksOf(d)
	return len(d.Changes) == 1 && c.Field == flink.FieldParallelism && c.Before == f.Spec.Field(c.Field) &&
		to != f.tasks && to >= f.limits.low && to <= f.limits.high && f.cost(to) <= f.room()
}
