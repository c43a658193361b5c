package figures

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// watchOf is what is known of the rows of a run; zero: nothing recent is. The caller holds mu.
func (s *Sampler) watchOf(r Running) diagnose.Watch {
	if w := s.watches[r.UID]; w.jobID == r.JobID && time.Since(w.sampledAt) < findingsLast {
		return w.Watch
	}
	return diagnose.Watch{}
}

// withEventTime adds the figures of the last sample. The caller holds mu.
func (s *Sampler) withEventTime(r Running, f flink.Figures) flink.Figures {
	f.WatermarkDelay, f.LateRows = s.watchOf(r).EventTimeFigures()
	return f
}

// Graph is that of a job that runs, from what is measured already. It has no steps before the first sample.
func (s *Sampler) Graph(uid string, mask func(string) string) diagnose.Graph {
	var w diagnose.Watch
	var load flink.Load
	s.mu.Lock()
	if j := s.jobs[uid]; j != nil {
		w = s.watchOf(j.of)
		if time.Since(j.load.At) < outdated {
			load = j.load
		}
	}
	s.mu.Unlock()
	return w.Graph(load, mask)
}
