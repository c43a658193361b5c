package jobs

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// movesEvery is how often moves are looked at: each phase waits for it, and the job does not work in two of them.
const movesEvery = 100 * time.Millisecond

// movesRetry is how long a move waits whose next phase could not be written.
const movesRetry = 10 * time.Second

// Moves has the jobs that move go on, until ctx ends. Those of an earlier life of the hub go on too. failed is told of a phase
// that could not be written; it is tried again, and holds up no other job. It also ends separate checks.
func (s *Service) Moves(ctx context.Context, failed func(error)) {
	view := s.store.View()
	s.mu.Lock()
	for _, j := range view.Moving() {
		if underWay(j) {
			s.moving[j.UID] = time.Time{}
		}
	}
	s.mu.Unlock()
	s.recallChecks()
	var checksWait, triesWait time.Time
	tick := time.NewTicker(movesEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if time.Now().After(triesWait) {
			s.yieldToJobs()
			triesWait = time.Now().Add(yieldEvery)
		}
		if time.Now().After(checksWait) {
			if err := errors.Join(s.endChecks(ctx), s.beginWaitingChecks(ctx)); err != nil && ctx.Err() == nil {
				checksWait = time.Now().Add(movesRetry)
				failed(err)
			}
		}
		s.mu.Lock()
		moving := maps.Clone(s.moving)
		s.mu.Unlock()
		for _, uid := range slices.Sorted(maps.Keys(moving)) {
			if time.Now().Before(moving[uid]) {
				continue
			}
			over, err := s.goOn(ctx, uid)
			s.mu.Lock()
			switch {
			case over && s.moving[uid].Equal(moving[uid]): // and no other move has begun since
				delete(s.moving, uid)
			case err != nil && ctx.Err() == nil:
				s.moving[uid] = time.Now().Add(movesRetry)
				failed(err)
			}
			s.mu.Unlock()
		}
	}
}

// underWay reports whether something is left to do of a job's move, or of a check of another cluster.
func underWay(j store.Job) bool {
	return j.Move != nil && !j.Move.Over() || j.Trial != nil && !j.Trial.Over()
}

// goOn has the moves of a job come to their next phase, if it is time.
func (s *Service) goOn(ctx context.Context, uid string) (over bool, err error) {
	view := s.store.View()
	j, ok := view.Job(uid)
	if !ok || !underWay(j) {
		return true, nil
	}
	if _, waits := command.FirstAwaited(&view, moveEnds(j)...); waits {
		return false, nil
	}
	for i, m := range []*move.Move{j.Move, j.Trial} {
		if m == nil || m.Over() {
			continue
		}
		isCheck := i == 1
		next, due, err := s.decideIfDue(ctx, uid, cmp.Or(m.By, "hub"), verbOfStep(*m, isCheck), move.Advance{Check: isCheck})
		if err != nil {
			return false, err
		}
		if due {
			s.Heard(uid) // reports during the move were passed over
		}
		if ended := due && !isCheck && next.Move.Over(); ended && s.Moved != nil {
			s.Moved(next)
		}
	}
	return false, nil
}

// verbOfStep is the audit log's verb for a later step: that of the request which began it.
func verbOfStep(m move.Move, isCheck bool) string {
	switch {
	case m.IsFailover():
		return "job.rescue"
	case isCheck && !m.Until.IsZero():
		return "job.watch"
	case isCheck:
		return "job.try"
	}
	return "job.move"
}

// lookAtMoves has a job's moves looked at from now on, if any is under way.
func (s *Service) lookAtMoves(j store.Job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if underWay(j) {
		s.moving[j.UID] = time.Now()
	}
}
