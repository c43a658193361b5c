package autoscale

import (
	"math/rand/v2"

	"github.com/waterwheel-io/waterwheel/flink"
)

// meter measures a job as Flink does.
type meter struct {
	random *rand.Rand
	since  int           // second at which the run began to work
	done   []float64     // records that were read until each second
	times  [][]vertexSum // of each vertex until each second
	window []flink.Load
}

// vertexSum are seconds of a vertex's tasks.
type vertexSum struct{ busy, held, most float64 }

func (m *meter) start(w *world, at int) {
	if m.random == nil {
		m.random = w.scenario.random(3)
		m.done = make([]float64, 1, len(w.arrive)+1)
		m.times = make([][]vertexSum, len(w.job.vertices))
		for i := range m.times {
			m.times[i] = make([]vertexSum, 1, len(w.arrive)+1)
		}
	}
	m.since, m.window = max(at, 0), nil
}

// add counts a second in which so many records were read. The job was full if some had to wait.
func (m *meter) add(w *world, done float64, full bool) {
	m.done = append(m.done, m.done[len(m.done)-1]+done)
	for i, share := range w.size.shares {
		sum := m.times[i][len(m.times[i])-1]
		busy, most, held := min(done*share.mean, 1), min(done*share.most, 1), 0.0
		switch {
		case full && i < w.size.slowest:
			held = 1 - busy
		case full && i == w.size.slowest: // its busiest task does nothing else
			busy, most = busy/max(most, 0.01), 1
			if w.size.capacity == w.job.service { // all of them wait for the service
				busy = 1
			}
		}
		sum.busy, sum.most, sum.held = sum.busy+busy, sum.most+most, sum.held+held
		m.times[i] = append(m.times[i], sum)
	}
}

// look takes a measurement: means over the spans of the scenario.
func (m *meter) look(w *world) {
	const kept = 90 // looks: 15 minutes
	now := w.now + 1
	lag := -1.0
	if !w.job.deaf {
		lag = w.came[now] - w.read + m.random.Float64()*w.arrive[w.now] // some records are on their way
	}
	l := flink.Load{At: clock(now), Over: every * 1e9, Heap: 0.5, CPU: -1}
	read := (m.done[now] - m.done[max(now-w.rateSpan, m.since)]) / m.over(now, w.rateSpan)
	from := max(now-w.busySpan, m.since)
	for i, v := range w.job.vertices {
		a, b, over := m.times[i][from], m.times[i][now], float64(max(now-from, 1))
		load := flink.VertexLoad{
			ID: v.name, Name: v.name, Source: i == 0, Parallelism: v.tasks(w.tasks), Rate: read * v.reads * m.error(), Lag: -1,
			Busy: min((b.busy-a.busy)/over*m.error(), 1), BackPressure: (b.held - a.held) / over, MostBusy: min((b.most-a.most)/over*m.error(), 1),
		}
		if i == 0 {
			load.Lag = lag
			if w.job.untimed {
				load.Busy, load.MostBusy = -1, -1
			}
		}
		l.Vertices = append(l.Vertices, load)
	}
	m.window = append(m.window, l)
	if len(m.window) > kept {
		m.window = m.window[1:]
	}
}

func (m *meter) error() float64 { return 1 + 0.015*m.random.NormFloat64() }

// over is what a number of records is divided by. Flink's own rates take the whole span also right after a start.
func (m *meter) over(now, span int) float64 {
	if m.since > 0 && span > every {
		return float64(span)
	}
	return float64(max(min(span, now-m.since), 1))
}
