package scale

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// pace is how a job kept up with its sources in a stretch of time.
type pace struct {
	read    float64 // records per second that its sources read
	growth  float64 // how many times as many arrived
	waiting float64 // records in front of the sources at the end
	hidden  bool    // growth is a guess: a source is held back, and cannot tell what waits
	parts   []part  // the vertices whose busy time is known

	sources    int
	partitions int32 // of those that read Kafka
}

const (
	heldBack  = 0.1  // a source that waits longer than this part of its time for others is slowed down by them
	mainShare = 0.05 // a source with less of all records does not set the pace
	idle      = 0.9  // a task that is less busy does not slow down the job
	guess     = 3    // how many times as many records as are read are thought to arrive where no source can tell
)

// paceOf measures a window. Of its first look only the lag counts.
func (f facts) paceOf(window []flink.Load) pace {
	p := pace{growth: 1}
	if len(window) < 2 {
		return p
	}
	first, end := window[0], window[len(window)-1]
	over := end.At.Sub(first.At).Seconds()
	var sources []source
	var unknown *part // a source whose busy time is not known
	for i, v := range end.Vertices {
		m := meanOf(window[1:], i)
		if v.Source {
			sources = append(sources, f.backlog(sourceOf(m, first.Vertices[i].Lag, v.Lag, over), v, i))
			p.sources, p.partitions = p.sources+1, p.partitions+v.Partitions
			if m.busy < 0 && m.held < heldBack {
				unknown = new(f.part(v, mean{rate: m.rate}))
			}
		}
		if m.busy >= 0 {
			p.parts = append(p.parts, f.part(v, m))
		}
	}
	full := p.mostBusy() >= idle
	p.sum(sources, full)
	if unknown != nil && p.growth > 1.05 && !full { // no other vertex can be the reason
		unknown.work, unknown.most = unknown.power, 1
		p.parts = append(p.parts, *unknown)
	}
	return p
}

func (p pace) mostBusy() float64 {
	most := 0.0
	for _, v := range p.parts {
		most = max(most, v.most)
	}
	return most
}

// source is what a source did.
type source struct {
	read, more float64 // records per second: read, and added to those that wait
	waiting    float64
	held, busy float64 // parts of its time: waiting for others, and working
	tells      bool    // how much waits
}

func sourceOf(m mean, before, after, over float64) source {
	s := source{read: max(m.rate, 0), held: max(m.held, 0), busy: m.busy, tells: known(after)}
	if s.tells {
		s.waiting = after
	}
	if s.tells && known(before) && over > 0 {
		s.more = (after - before) / over
	}
	return s
}

// sum finds how many times as many records arrive as are read. One source may be worse off than all together.
func (p *pace) sum(sources []source, full bool) {
	more := 0.0
	for _, s := range sources {
		p.read, p.waiting, more = p.read+s.read, p.waiting+s.waiting, more+s.more
	}
	if p.read <= 0 {
		return
	}
	p.growth = max(1+more/p.read, 0)
	for _, s := range sources {
		switch {
		case s.read < mainShare*p.read:
		case s.tells && s.more > 0:
			p.growth = max(p.growth, 1+s.more/s.read)
		case !s.tells && full && (s.held > heldBack || s.busy > over):
			p.growth, p.hidden = max(p.growth, guess), true
		}
	}
}

// arriving is how many records arrive per second.
func (p pace) arriving() float64 { return p.read * p.growth }

// fullest is the vertex that would be the fullest if the job kept up, and how full: above 1 the job falls behind.
func (p pace) fullest() (v part, load float64) {
	for _, o := range p.parts {
		if l := o.load() * p.growth; l > load {
			v, load = o, l
		}
	}
	return v, load
}

func (p pace) load() float64 {
	_, load := p.fullest()
	return load
}

// behind is how old the oldest unread record is.
func (p pace) behind() time.Duration {
	if p.waiting <= 0 || p.arriving() <= 0 {
		return 0
	}
	return seconds(p.waiting / p.arriving())
}

// seconds is a duration of at most a year.
func seconds(s float64) time.Duration {
	const year = 365 * 24 * 3600
	return time.Duration(min(s, year) * float64(time.Second))
}
