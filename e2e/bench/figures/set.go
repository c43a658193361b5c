package figures

import (
	"slices"
	"sync"
)

type key struct{ system, metric string }

// Set is all figures of a run, by round. Safe for concurrent use.
type Set struct {
	mu     sync.Mutex // guards rounds
	rounds []map[key]float64
}

// NextRound begins a round. Figures of one round are compared with each other.
func (s *Set) NextRound() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rounds = append(s.rounds, map[key]float64{})
}

// Add keeps a figure of this round.
func (s *Set) Add(system, metric string, value float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rounds[len(s.rounds)-1][key{system, metric}] = value
}

// values are a system's figures, one for each round that has it.
func (s *Set) values(system, metric string) []float64 {
	return s.ratios(func(round map[key]float64) (float64, bool) {
		v, ok := round[key{system, metric}]
		return v, ok
	})
}

// against is a system's figures divided by another's of the same round.
func (s *Set) against(metric, system, other string) []float64 {
	return s.ratios(func(round map[key]float64) (float64, bool) {
		ours, ok := round[key{system, metric}]
		theirs := round[key{other, metric}]
		return ours / theirs, ok && theirs != 0
	})
}

func (s *Set) ratios(of func(round map[key]float64) (float64, bool)) []float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []float64
	for _, round := range s.rounds {
		if v, ok := of(round); ok {
			out = append(out, v)
		}
	}
	return out
}

// median sorts v, which is not empty.
func median(v []float64) float64 {
	slices.Sort(v)
	if n := len(v); n%2 == 0 {
		return (v[n/2-1] + v[n/2]) / 2
	}
	return v[len(v)/2]
}
