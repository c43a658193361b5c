package scale

import (
	"cmp"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	calm      = 4*time.Minute + 30*time.Second // of the present run, until it is judged
	busiest   = 6                              // looks: the job must be able to do the busiest minute again and again
	reversing = 10 * time.Minute               // after tasks were added
	silent    = 0.1                            // a job that does so little says little about what it needs
	worth     = 0.80                           // a change that leaves more of the tasks is not worth the outage
)

// fewerTasks takes away the tasks that a job has not needed for spec.autoscale.scaleDownAfter.
func fewerTasks(f facts) Advice {
	down := f.plannedDown()
	if down.To == 0 || down.At.After(f.Needs.Through) || !f.covers(calm) || len(f.steady) < 2*busiest {
		return Advice{}
	}
	lately, peak := f.limits.low, pace{}
	for i := busiest; i < len(f.steady); i += 2 {
		p := f.paceOf(f.steady[i-busiest : i+1])
		if p.hidden || p.behind() > f.Spec.Autoscale.Behind()/4 {
			return Advice{}
		}
		if n := f.size(p, p.growth); i == busiest || n > lately {
			lately, peak = n, p
		}
	}
	needed := max(down.To, lately)
	to := needed
	if peak.load() < silent {
		to = max(to, (f.tasks+1)/2)
	}
	if f.keeps(to) || f.cost(to) > f.room() {
		return Advice{}
	}
	evidence := fmt.Sprintf("the busiest minute of the last %s needed parallelism %d; lately %s",
		cmp.Or(f.Spec.Autoscale.ScaleDownAfter, "hour"), needed, f.evidence(peak))
	return f.run(FewerTasks, "The job has more tasks than it needs", evidence, to).at(peak)
}

// keeps reports whether so few tasks are too many to be worth a change.
func (f facts) keeps(tasks int32) bool {
	return float64(tasks) > worth*float64(f.tasks) || f.with(tasks).TaskManagers() >= f.Spec.TaskManagers()
}

// calmUntil is before when no task is taken away after tasks were added. Each time that tasks were missed soon makes the
// shortest wait three times as long.
func (f facts) calmUntil() time.Time {
	const soon, remembered = 15 * time.Minute, 6 * time.Hour
	span := f.Spec.Autoscale.DownAfter()
	wait, more, fewer := reversing, time.Time{}, time.Time{}
	for _, d := range f.Decisions {
		if d.By != flink.ByAutoscale || d.Outcome == flink.Advised || f.Now.Sub(d.At) > max(remembered, span) {
			continue
		}
		switch d.Rule {
		case MoreTasks:
			if d.At.Sub(fewer) < soon {
				wait *= 3
			}
			more, fewer = d.At, time.Time{}
		case FewerTasks:
			fewer = d.At
		}
	}
	return more.Add(max(wait, span))
}
