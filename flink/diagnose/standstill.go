package diagnose

import "time"

// subject is a value that should change while rows come.
type subject struct{ what, vertex, name string }

// What a subject is.
const (
	watermark   = "watermark"
	sourceRows  = "source"
	sinkRows    = "sink"
	offset      = "offset"
	checkpoints = "checkpoints"
)

const steadyMinutes = 3

// standstill is what has come in since a value last changed.
type standstill struct {
	value, input float64
	since        time.Time // when the value was first seen
	waitingSince time.Time // when input was first seen that has not changed it; zero: there was none
	waiting      float64   // that input
	minutes      int       // later samples that brought some of it
}

// next takes a sample. A value of 0 has never changed, so all input since the start of the tasks is waiting.
func (s standstill) next(at time.Time, value, input float64) standstill {
	if s.since.IsZero() || value != s.value {
		s = standstill{value: value, since: at}
		if value != 0 {
			s.input = input
		}
	}
	if input > s.input {
		if s.waitingSince.IsZero() {
			s.waitingSince = at
		}
		if at.After(s.since) {
			s.minutes++
		}
		s.input, s.waiting = input, s.waiting+input-s.input
	}
	return s
}

func (s standstill) stands(now time.Time) bool {
	return !s.since.IsZero() && now.Sub(s.since) >= patience
}

func (s standstill) keepsWaiting(now time.Time) bool {
	return s.waiting > 0 && now.Sub(s.waitingSince) >= patience
}

// isSteadyInput reports whether input has kept coming. A few rows can leave any value as it is.
func (s standstill) isSteadyInput() bool { return s.minutes >= steadyMinutes }

func nextStills(before map[subject]standstill, s Sample) map[subject]standstill {
	all := map[subject]standstill{}
	note := func(of subject, value, input float64) { all[of] = before[of].next(s.At, value, input) }
	for _, v := range s.Vertices {
		if !v.Measured {
			continue
		}
		rows, mark := s.rowsFor(v), 0.0
		if !v.Watermark.IsZero() {
			mark = float64(v.Watermark.UnixMilli())
		}
		note(subject{watermark, v.ID, ""}, mark, rows)
		for partition, at := range v.Offsets {
			note(subject{offset, v.ID, partition}, at, 0)
		}
		for _, o := range v.Operators {
			switch {
			case IsSource(o.Name):
				note(subject{sourceRows, v.ID, ""}, o.Out, o.In)
			case IsSink(o.Name):
				note(subject{sinkRows, v.ID, o.Name}, o.In, rows)
			}
		}
	}
	if c := s.Checkpoints; c != (Checkpoints{}) {
		note(subject{what: checkpoints}, c.Completed, c.Completed+c.Failed+c.InProgress)
	}
	return all
}
