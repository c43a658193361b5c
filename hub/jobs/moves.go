package jobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// movesEvery is how often moves are looked at: each phase waits for it, and the job does not work in two of them.
const movesEvery = 100 * time.Millisecond

// movesRetry is how long a move waits whose next phase could not be written.
const movesRetry = 10 * time.Second

// Moves has the jobs that move go on, until ctx ends. Those of an earlier life of the hub go on too. failed is told of a phase
// that could not be written; it is tried again, and holds up no other job.
func (s *Service) Moves(ctx context.Context, failed func(error)) {
	view := s.store.View()
	s.mu.Lock()
	for _, j := range view.Moving() {
		if underWay(j) {
			s.moving[j.UID] = time.Time{}
		}
	}
	s.mu.Unlock()
	tick := time.NewTicker(movesEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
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

// errStill ends a write when there is nothing to write.
var errStill = errors.New("nothing has changed")

// goOn has the moves of a job come to their next phase, if it is time. What follows from a phase is in the same write.
func (s *Service) goOn(ctx context.Context, uid string) (over bool, err error) {
	view := s.store.View()
	j, ok := view.Job(uid)
	if !ok || !underWay(j) {
		return true, nil
	}
	if _, waits := firstAwaited(&view, moveEnds(j)...); waits {
		return false, nil
	}
	for _, of := range []func(*store.Job) **move.Move{moveOf, trialOf} {
		if m := *of(&j); m == nil || m.Over() {
			continue
		} else if _, changed := s.Next(*m, s.facts(&view, j, *m)); !changed {
			continue
		}
		if err := s.step(ctx, uid, of); err != nil && !errors.Is(err, errStill) {
			return false, fmt.Errorf("move job %s: %w", object(j.Tenant, j.Name), err)
		}
	}
	return false, nil
}

func moveOf(j *store.Job) **move.Move  { return &j.Move }
func trialOf(j *store.Job) **move.Move { return &j.Trial }

// step writes the next phase of a job's move or trial.
func (s *Service) step(ctx context.Context, uid string, of func(*store.Job) **move.Move) error {
	view := s.store.View()
	j, _ := view.Job(uid)
	audit := store.Audit{Who: "hub", Verb: "job.move", Object: object(j.Tenant, j.Name)}
	if m := *of(&j); m != nil && m.By != "" {
		audit.Who = m.By
	}
	var moved store.Job // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		j, ok := t.Job(uid)
		m := of(&j)
		if !ok || *m == nil || (*m).Over() {
			return errStill
		}
		next, changed := s.Next(**m, s.facts(t, j, **m))
		if !changed {
			return errStill
		}
		note := string(next.Phase)
		if next.Why != "" {
			note += ": " + next.Why
		}
		*m = &next
		if next.Kind == move.Trial {
			t.Note("trial: " + note)
			return s.carryOutTrial(t, &j)
		}
		t.Note(note)
		a, _ := t.Assignment(uid)
		err := s.carryOut(t, &j, a)
		moved = j
		return err
	})
	s.Heard(uid) // reports during the move were passed over
	if err == nil && s.Moved != nil && moved.Move != nil && moved.Move.Over() {
		s.Moved(moved)
	}
	return err
}

// reader is a view, or a write under way.
type reader interface {
	Order(clusterUID, uid string) (store.FeedRow, bool)
	Cluster(uid string) (store.Cluster, bool)
}

// facts are what both ends of a move last said.
func (s *Service) facts(r reader, j store.Job, m move.Move) move.Facts {
	gone := func(cluster string) bool {
		_, told := r.Order(cluster, j.UID)
		c, _ := r.Cluster(cluster)
		return !told || c.State == store.ClusterRemoved
	}
	target := s.said(m.To, j.UID, m.ArrivalTerm())
	if n := target.Nack; n != nil && target.Status.Check.ID != m.Request() {
		target.Status.Check.ID, target.Status.Check.Done, target.Status.Check.Message = m.Request(), true, n.Text
	}
	source := s.said(m.From, j.UID, m.Term).Status
	if _, known := s.takesFallback(m.To, j.UID); !known && m.Phase == move.Releasing && j.Fallback.For(j.Spec) != (flink.Fallback{}) {
		source = flink.Status{} // the next order depends on the target's release: wait until it has reconnected
	}
	return move.Facts{
		Source: source, Target: target.Status, SourceGone: gone(m.From), TargetGone: gone(m.To),
		Stateful: j.RunningSpec().Stateful(), Suspended: j.Spec.State == flink.StateSuspended, Now: time.Now(),
	}
}

// said is what a cluster last said of a job in a term; nothing if that was in another one.
func (s *Service) said(cluster, uid string, term int32) store.StatusRow {
	row, _ := s.store.StatusOf(cluster, uid)
	if row.Term != term {
		return store.StatusRow{}
	}
	row.Status.Term = term
	return row
}
