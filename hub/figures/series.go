package figures

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// values is how many figures flink.Figures.Each gives.
const values = 12

// Lengths of what is kept.
const (
	minutes = 60
	tens    = 24 * 6
)

// bytesPerJob is about what the figures of one job take.
const bytesPerJob = 12_800

// BytesPerJob is what the figures of one job took without those of event time.
//
// Deprecated: it is too small.
const BytesPerJob = int(10192)

// series are the figures of one job.
type series struct {
	cluster  string
	last     flink.Figures
	restarts restartCounter
	hour     ring[[minutes]point]
	day      ring[[tens]point]
}

// point is the mean of the figures of one span. Not known: no figure was.
type point struct {
	span       int32 // since 1970
	mean       [values]float32
	restarts   int32 // a sum
	lagAtLeast bool
}

// ring is the newest points, and the span that is going on.
type ring[P [minutes]point | [tens]point] struct {
	points P
	next   int32
	span   int32
	sum    [values]float64
	n      [values]int32

	restarts   int32
	lagAtLeast bool
}

func (s *series) put(f flink.Figures, jobID string) {
	s.last = f
	f.NewRestarts = s.restarts.next(jobID, f.Restarts)
	s.hour.put(f, 60)
	s.day.put(f, 600)
}

// put adds figures to the span that they are in. long is how many seconds a span has.
func (r *ring[P]) put(f flink.Figures, long int64) {
	if span := int32(f.At.Unix() / long); span != r.span {
		r.points[r.next] = r.end()
		r.next = (r.next + 1) % int32(len(r.points))
		r.span = span
	}
	r.restarts += f.NewRestarts
	r.lagAtLeast = r.lagAtLeast || f.LagAtLeast
	i := 0
	f.Each(func(v *float64) {
		if *v >= 0 {
			r.sum[i] += *v
			r.n[i]++
		}
		i++
	})
}

// end is the mean of the span that is going on, which begins anew.
func (r *ring[P]) end() point {
	p := r.now()
	r.sum, r.n, r.restarts, r.lagAtLeast = [values]float64{}, [values]int32{}, 0, false
	return p
}

// now is the mean of the span that is going on.
func (r *ring[P]) now() point {
	p := point{span: r.span, restarts: r.restarts, lagAtLeast: r.lagAtLeast}
	for i := range p.mean {
		p.mean[i] = -1
		if r.n[i] > 0 {
			p.mean[i] = float32(r.sum[i] / float64(r.n[i]))
		}
	}
	return p
}

// list gives points as figures, oldest first, those of before since left out. long is how long a span is.
func list(points []point, next int32, now point, long, since int64) []flink.Figures {
	var out []flink.Figures
	add := func(p point) {
		if at := int64(p.span) * long; p.span > 0 && at+long > since {
			f := flink.Figures{At: time.Unix(at, 0).UTC(), LagAtLeast: p.lagAtLeast, NewRestarts: p.restarts}
			i := 0
			f.Each(func(v *float64) {
				*v = float64(p.mean[i])
				i++
			})
			out = append(out, f)
		}
	}
	for i := range points {
		add(points[(int(next)+i)%len(points)])
	}
	add(now)
	return out
}
