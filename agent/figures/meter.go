package figures

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// meter turns the counts of one run into rates and lag. It has no effects.
type meter struct {
	last     flink.Counted
	restarts float64              // after failures
	counted  float64              // all restarts, as Flink counts them
	keptUp   map[string]time.Time // when each source last read all that arrived
	captures []string             // the vertices that read the log of a database
}

// failures are the restarts that Flink has counted, without those of rescales. A rescale is known before Flink counts it, and a
// count that falls would be taken for that of a new JobManager.
func (m *meter) failures(counted float64, rescales int32) float64 {
	if counted < 0 {
		return counted
	}
	least := m.restarts
	if counted < m.counted {
		least = 0
	}
	m.counted = counted
	return max(counted-float64(rescales), least)
}

// next takes a count, and the figures that were read with it. The load has no vertices if it is unfit for decisions.
func (m *meter) next(f flink.Figures, c flink.Counted) (flink.Figures, flink.Load) {
	before, restarted := m.last, f.Restarts > m.restarts
	m.last = c
	if f.Restarts >= 0 {
		m.restarts = f.Restarts
	}
	// Flink's own rates are over a minute, also for a task that is younger: it shows as slow and busy.
	f.Records, f.Busy = -1, -1
	if spent := c.CPUTime - before.CPUTime; before.CPUTime > 0 && spent > 0 && c.At.After(before.At) {
		f.UsedCores = spent.Seconds() / c.At.Sub(before.At).Seconds()
	}
	l, ok := c.Since(before)
	if !ok || restarted {
		m.keptUp = map[string]time.Time{}
		f.LagAtLeast = f.Lag >= 0
		return f, flink.Load{}
	}
	l.Heap, l.CPU, f.Lag = f.Heap, f.CPU, -1
	complete := true
	for i := range l.Vertices {
		v, was := &l.Vertices[i], before.Vertices[i]
		f.Busy = max(f.Busy, v.MostBusy)
		if v.Source {
			v.LagSeconds = m.age(*v, was, c.Vertices[i].RecordAge, l)
			addSource(&f, *v)
			complete = complete && (v.Rate >= 0 || max(was.Records, c.Vertices[i].Records) < 0)
		}
	}
	f.LagAtLeast = f.LagAtLeast && max(f.Lag, f.LagSeconds) >= 0
	if !complete {
		return f, flink.Load{}
	}
	return f, l
}

// repeats reports whether a count has the same metrics of a vertex as the last one, since the JobManager was slow to fetch them.
// Leaving it out keeps the loads without a gap. A vertex that stays so does not hold up the others for long.
func (m *meter) repeats(c flink.Counted) bool {
	if len(c.Vertices) != len(m.last.Vertices) || c.At.Sub(m.last.At) > outdated {
		return false
	}
	for i, v := range c.Vertices {
		if passed := v.Clock.Elapsed - m.last.Vertices[i].Clock.Elapsed; v.Clock.Elapsed > 0 && passed >= 0 && passed < 1 {
			return true
		}
	}
	return false
}

func addSource(f *flink.Figures, v flink.VertexLoad) {
	if v.Rate >= 0 {
		f.Records = max(f.Records, 0) + v.Rate
	}
	if v.Lag >= 0 || v.Partitions > 0 && v.Rate == 0 { // Kafka's source counts from its first record on
		f.Lag = max(f.Lag, 0) + max(v.Lag, 0)
	}
	f.LagSeconds = max(f.LagSeconds, v.LagSeconds)
	f.LagAtLeast = f.LagAtLeast || v.Lag < 0 || v.LagAtLeast()
}

// age is for how many seconds the oldest record has waited in front of a source; -1: not known.
func (m *meter) age(v flink.VertexLoad, was flink.VertexCounted, recordAge float64, l flink.Load) float64 {
	const inFlight = 2 // seconds of records that wait also for a job that keeps up
	if v.Rate < 0 || v.Lag < 0 && recordAge < 0 {
		return -1
	}
	byCount := ageByCount(v, was.Lag, l.Over)
	behind := v.LagAtLeast() || v.Saturated && v.Lag < 0 || (v.Saturated || v.Rate > 0) && v.Lag > inFlight*v.Rate
	if slices.Contains(m.captures, v.ID) {
		// The age is that of the last change, and is exact while changes come. One long transaction makes no backlog.
		readsOldChanges := v.Rate > 0 && min(recordAge, was.RecordAge) > inFlight
		if behind || readsOldChanges {
			return recordAge
		}
		return 0
	}
	if !behind { // recordAge says nothing then: it stands still while no record comes
		if v.Rate > 0 && was.Records > 0 { // otherwise it may have waited for its connection
			m.keptUp[v.ID] = l.At.Add(-l.Over)
		}
		return byCount
	}
	if recordAge < 0 {
		return byCount
	}
	if at, ok := m.keptUp[v.ID]; ok { // a record's timestamp can be much older than its arrival
		return min(recordAge, l.At.Sub(at).Seconds())
	}
	return recordAge
}

// ageByCount is how long it took the waiting records to arrive, at the present rate; -1: not known.
func ageByCount(v flink.VertexLoad, lagBefore float64, over time.Duration) float64 {
	arriving := v.Rate
	if lagBefore >= 0 {
		arriving += max(v.Lag-lagBefore, 0) / over.Seconds()
	}
	switch {
	case v.Lag <= 0:
		return 0
	case arriving == 0:
		return -1
	}
	return v.Lag / arriving
}

// expectsNames reports whether a source has metrics that were not listed yet.
func (m *meter) expectsNames() bool {
	return slices.ContainsFunc(m.last.Vertices, func(v flink.VertexCounted) bool {
		timed := v.Clock.Elapsed > 0 // a legacy source never tells its lag
		return v.Source && (v.Records < 0 || v.Partitions > 0 && timed && v.Records > 0 && v.Lag < 0)
	})
}
