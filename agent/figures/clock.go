package figures

import (
	"context"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// The time between two looks at a job is divided into beats, so that the looks at many jobs do not all start together.
const (
	beats      = 10
	runsInARow = 16 // that get the same beat: the figures of a few jobs reach the hub in one message
)

// Run measures until ctx ends.
func (s *Sampler) Run(ctx context.Context) error {
	var looks sync.WaitGroup
	defer looks.Wait()
	tick := time.NewTicker(every / beats)
	defer tick.Stop()
	for beat := 1; ; beat = (beat + 1) % beats {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		s.announceNews()
		if !s.isInUse(beat) {
			continue
		}
		all := s.running() // at each beat: with an old count of rescales, a look would take one for a failure
		s.keepOnly(all)
		for _, r := range all {
			if j := s.beginLook(r.UID, beat); j != nil {
				looks.Go(func() {
					defer s.endLook(j)
					if err := s.look(ctx, r, j); err != nil && ctx.Err() == nil {
						s.log.Debug("job not measured", telemetry.KeyUID, r.UID, telemetry.Err(err))
					}
				})
			}
		}
	}
}

// Lag is how late the sample of the most overdue job is; zero: none is late. A look that fails in time is not late.
func (s *Sampler) Lag() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lag time.Duration
	for _, j := range s.jobs {
		lag = max(lag, time.Since(j.dueAt))
	}
	return lag
}

func (s *Sampler) isInUse(beat int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return beat <= s.arrived/runsInARow
}

// keepOnly forgets jobs that do not run any more, and gives each new run its beat.
func (s *Sampler) keepOnly(all []Running) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := make(map[string]*job, len(all))
	for _, r := range all {
		j := s.jobs[r.UID]
		if j == nil || j.of.JobID != r.JobID || j.of.Endpoint != r.Endpoint || j.of.Term != r.Term {
			j = &job{of: r, firstSeen: time.Now(), beat: s.arrived / runsInARow % beats, dueAt: time.Now().Add(every)}
			s.arrived++
		}
		if !r.Scaled {
			j.loads = nil
		}
		next[r.UID] = j
	}
	s.jobs = next
}

// beginLook returns a job if this is its beat and its last look has ended. The caller then calls endLook.
func (s *Sampler) beginLook(uid string, beat int) *job {
	s.mu.Lock()
	defer s.mu.Unlock()
	j := s.jobs[uid]
	if j == nil || j.beat != beat || s.looking[uid] {
		return nil
	}
	s.looking[uid] = true
	return j
}

func (s *Sampler) endLook(j *job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.looking, j.of.UID)
	j.dueAt, s.hasNews = time.Now().Add(every), true
}

func (s *Sampler) announceNews() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hasNews {
		return
	}
	s.hasNews = false
	select {
	case s.ready <- struct{}{}:
	default:
	}
}
