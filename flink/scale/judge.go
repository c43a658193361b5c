package scale

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Judge says what became of a decision that was carried out, and why in words: flink.Proven, flink.Undone or flink.Trying.
func Judge(c Case, d flink.Decision) (flink.Outcome, string) {
	f := look(c)
	started, late := c.Runs.After(d.At), !d.ProvenBy.IsZero() && c.Now.After(d.ProvenBy)
	if started {
		late = late && c.Now.Sub(c.Runs) > proof/2 // a run that started late gets its time
	}
	switch {
	case late && (!started || len(f.steady) < 4):
		return flink.Undone, "The job did not run long enough to show what the change brought"
	case !started || len(f.steady) < 4:
		return flink.Trying, ""
	}
	switch d.Rule {
	case MoreTasks:
		return f.judgeMore(d, late)
	case FewerTasks:
		return f.judgeFewer(d, late)
	case SpareTasks:
		return f.judgeSpare(d, late)
	}
	return flink.Proven, "The job runs with it"
}

// watched is how long a change is watched that has not shown yet what it brings.
const watched = 2 * time.Minute

// gained is how many times as much a job must be able to do at least with more tasks.
const gained = 1.07

// loadFell is why tasks are taken back that had no chance to help. It does not count against the next try.
const loadFell = "The load fell before the added tasks showed a gain"

func (f facts) judgeMore(d flink.Decision, late bool) (flink.Outcome, string) {
	switch eventTime := f.eventTime(); {
	case eventTime.Stands:
		return flink.Undone, "Event time stands with more tasks"
	case eventTime.Awaited && !late:
		return flink.Trying, ""
	}
	now := f.paceOf(last(f.steady, 3))
	keepsUp := !f.overloaded(3) && now.behind() < f.Spec.Autoscale.Behind()
	rate, then, load := now.read, d.Pace.Read, now.load()
	// The vertex that was the fullest says more than the sources: after a start they fill empty buffers.
	if i := slices.IndexFunc(now.parts, func(v part) bool { return v.id == d.Pace.Vertex }); i >= 0 && d.Pace.Rate > 0 {
		rate, then, load = now.parts[i].rate, d.Pace.Rate, now.parts[i].load()
	}
	faster := rate > gained*then
	lighter := rate*min(cmp.Or(d.Pace.Load, 1), 1) > gained*then*load // a record takes less of its time
	switch {
	case keepsUp && (faster || lighter):
		return flink.Proven, "The job keeps up with its sources"
	case faster:
		return flink.Proven, fmt.Sprintf("The slowest tasks read %s records/s, %s before", rateText(rate), rateText(then))
	case !late && !f.covers(watched):
		return flink.Trying, ""
	case keepsUp && gained*rate < then:
		return flink.Undone, loadFell
	}
	before, after := tasksOf(d)
	return flink.Undone, fmt.Sprintf("%d tasks read %s records/s, and %d tasks %s: more tasks do not help",
		after, rateText(rate), before, rateText(then))
}

func (f facts) judgeFewer(d flink.Decision, late bool) (flink.Outcome, string) {
	now := f.paceOf(last(f.steady, 3))
	_, arrived, ok := paceThen(d)
	switch {
	case f.overloaded(3) && ok && now.arriving() > 1.1*arrived:
		return flink.Proven, "The job kept up until more records arrived"
	case f.overloaded(3):
		return flink.Undone, "The job fell behind its sources"
	case late || f.covers(watched):
		return flink.Proven, "The job keeps up with its sources"
	}
	return flink.Trying, ""
}

func (f facts) judgeSpare(d flink.Decision, late bool) (flink.Outcome, string) {
	now := f.paceOf(last(f.steady, 6))
	read, _, ok := paceThen(d)
	switch {
	case !late && !f.covers(watched):
		return flink.Trying, ""
	case ok && f.overloaded(3) && now.read < over*read:
		return flink.Undone, fmt.Sprintf("Sources read %s records/s, and %s before", rateText(now.read), rateText(read))
	}
	return flink.Proven, "The job reads as much as before"
}
