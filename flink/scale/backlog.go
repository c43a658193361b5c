package scale

import "github.com/waterwheel-io/waterwheel/flink"

// backlog measures a Kafka source that is behind by the age of its records, where its count of them is of no use: see
// flink.VertexLoad.LagAtLeast. For a slow job that count falls for minutes while the backlog grows.
func (f facts) backlog(s source, v flink.VertexLoad, vertex int) source {
	const looks = 12
	if !v.LagAtLeast() {
		return s
	}
	from := len(f.steady)
	for from > max(len(f.steady)-looks, 0) && f.steady[from-1].Vertices[vertex].LagAtLeast() {
		from--
	}
	w := f.steady[from:]
	if countIsCurrent(w, vertex) {
		return s
	}
	if s.tells = known(v.LagSeconds); s.tells {
		growth := growthByAge(w, vertex)
		s.more, s.waiting = s.read*(growth-1), s.read*growth*v.LagSeconds
	} else {
		s.more, s.busy = 0, 1
	}
	return s
}

// countIsCurrent reports whether the source saw new records arrive between all looks, and counts more than it can hold uncounted.
func countIsCurrent(w []flink.Load, vertex int) bool {
	const (
		queued = 2000 // records between Kafka's client and one task, by default
		few    = 0.2  // of what is read
	)
	for i := 1; i < len(w); i++ {
		was, v := w[i-1].Vertices[vertex], w[i].Vertices[vertex]
		arriving := v.Rate + (v.Lag-was.Lag)/w[i].Over.Seconds()
		if v.Lag == was.Lag || arriving < few*v.Rate || v.Lag < queued*float64(min(v.Parallelism, v.Partitions)) {
			return false
		}
	}
	return len(w) > 1
}

// growthByAge is how many times as many records arrived as are read. A job that reads a third of them gets 2 s further behind in 3 s.
func growthByAge(w []flink.Load, vertex int) float64 {
	if len(w) < 2 {
		return 1
	}
	first, end := w[0], w[len(w)-1]
	before, after := first.Vertices[vertex].LagSeconds, end.Vertices[vertex].LagSeconds
	if !known(before) || !known(after) {
		return 1
	}
	progress := 1 - (after-before)/end.At.Sub(first.At).Seconds()
	return 1 / max(progress, 1.0/guess)
}
