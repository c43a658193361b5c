package scale

import (
	"math"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// limits are between which parallelisms a job may run.
type limits struct {
	low, high int32
	program   bool // high is what the job's state or program allows, not what its spec does
	// eventTime: high is the number of partitions, beyond which event time would stand.
	eventTime bool
}

func (f facts) findLimits() limits {
	l := limits{low: max(f.Spec.Autoscale.MinParallelism, 1), high: min(f.Spec.Autoscale.MaxParallelism, flink.MaxParallelism)}
	if most := max(f.Most, f.tasks); f.Most > 0 && most < l.high { // what runs already is possible
		l.high, l.program = most, true
	}
	if most := f.eventTime().MostTasks; most > 0 && max(most, f.tasks) < l.high {
		l.high, l.program, l.eventTime = max(most, f.tasks), false, true
	}
	l.high = max(l.high, 1)
	l.low = min(l.low, l.high)
	return l
}

func (f facts) eventTime() flink.EventTime {
	if len(f.Window) == 0 {
		return flink.EventTime{}
	}
	return f.Window[len(f.Window)-1].EventTime
}

// vain is the highest parallelism that may be tried: more tasks than that did not help lately. If the job reads more than it
// did then, the reason is gone.
func (f facts) vain(now pace) int32 {
	high := int32(math.MaxInt32)
	added, spared := f.undoneOf(MoreTasks), f.lastOf(SpareTasks)
	if f.avoids(MoreTasks) && now.likeAt(added) {
		high, _ = tasksOf(added)
	}
	lately := f.Now.Before(endOf(spared).Add(firstWait)) || f.avoids(MoreTasks) && spared.At.After(added.At)
	if spared.Outcome == flink.Proven && lately && now.likeAt(spared) {
		_, high = tasksOf(spared)
	}
	return max(high, 1)
}

// likeAt reports whether the job reads no more, and from no more partitions, than when something was decided.
func (p pace) likeAt(d flink.Decision) bool {
	const more = 1.15
	read, _, ok := paceThen(d)
	return !ok || p.read < more*read && p.partitions <= d.Pace.Partitions
}

// firstWait is how long a change is not repeated that was undone. The next time it is twice as long, and so on.
const firstWait = time.Hour

// avoids reports whether a rule's last change was undone lately.
func (f facts) avoids(rule string) bool { return f.Now.Before(f.avoidedUntil(rule)) }

func (f facts) avoidedUntil(rule string) time.Time {
	const longest = 24 * time.Hour
	wait := firstWait / 2
	for _, d := range f.Decisions {
		if isUndone(d, rule) {
			wait = min(2*wait, longest)
		}
	}
	return endOf(f.undoneOf(rule)).Add(wait)
}

// undoneOf is the last decision of a rule that was undone.
func (f facts) undoneOf(rule string) flink.Decision {
	return f.newest(func(d flink.Decision) bool { return isUndone(d, rule) })
}

func isUndone(d flink.Decision, rule string) bool {
	return d.By == flink.ByAutoscale && d.Rule == rule && d.Outcome == flink.Undone && d.Why != loadFell
}

// lastOf is the last decision of a rule that was carried out.
func (f facts) lastOf(rule string) flink.Decision {
	return f.newest(func(d flink.Decision) bool {
		return d.By == flink.ByAutoscale && d.Rule == rule && d.Outcome != flink.Advised
	})
}

func (f facts) newest(is func(flink.Decision) bool) flink.Decision {
	for _, d := range slices.Backward(f.Decisions) {
		if is(d) {
			return d
		}
	}
	return flink.Decision{}
}

// endOf is when a decision came to its outcome, or when it was made if that is not known.
func endOf(d flink.Decision) time.Time {
	if d.EndedAt.IsZero() {
		return d.At
	}
	return d.EndedAt
}

// cost is how much memory a run with so many tasks declares.
func (f facts) cost(tasks int32) int64 {
	return f.with(tasks).MemoryBytes()
}

// with is the spec with another parallelism. Tasks that cannot share a slot grow with it.
func (f facts) with(tasks int32) flink.Spec {
	s := f.Spec
	s.Slots = int32((int64(s.Slots)*int64(tasks) + int64(f.tasks) - 1) / int64(f.tasks))
	s.Parallelism = tasks
	return s
}

// room is how much memory the next run may declare. If it does not fit beside the current run, it takes its place.
func (f facts) room() int64 {
	return min(f.Room, math.MaxInt64/2) + f.Spec.MemoryBytes()
}

// hasPodsFor reports whether the limits other than memory allow a run with so many tasks in place of the current one.
func (f facts) hasPodsFor(tasks int32) bool {
	return f.Pods.Limit == "" || f.with(tasks).TaskManagers()-f.Spec.TaskManagers() <= f.Pods.TaskManagers
}

// fitRoom is the highest parallelism up to so many tasks that there is room for.
func (f facts) fitRoom(tasks int32) int32 {
	for tasks > 0 && (f.cost(tasks) > f.room() || !f.hasPodsFor(tasks)) {
		tasks--
	}
	return tasks
}
