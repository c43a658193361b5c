package autoscale

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// signals are means over a window, from which all rules but ours decide.
type signals struct {
	read   float64 // records per second
	growth float64 // of the lag, per second
	lag    float64 // at the end
	busy   []float64
}

// signalsOf measures the last part of a window. It returns false if that is shorter.
func signalsOf(window []flink.Load, over time.Duration) (signals, bool) {
	n := int(over / (every * time.Second))
	if len(window) < n {
		return signals{}, false
	}
	window = window[len(window)-n:]
	first, end := window[0], window[n-1]
	s := signals{lag: max(end.Vertices[0].Lag, 0), busy: make([]float64, len(end.Vertices))}
	if n > 1 && end.Vertices[0].Lag >= 0 {
		s.growth = (end.Vertices[0].Lag - first.Vertices[0].Lag) / end.At.Sub(first.At).Seconds()
	}
	for _, l := range window {
		s.read += l.Vertices[0].Rate / float64(n)
		for i, v := range l.Vertices {
			s.busy[i] += max(v.Busy, 0) / float64(n)
		}
	}
	return s, s.read > 0
}

// fullest is the busy part of the time of the vertex with the least reserve.
func (s signals) fullest() float64 {
	most := 0.0
	for _, b := range s.busy {
		most = max(most, b)
	}
	return most
}
