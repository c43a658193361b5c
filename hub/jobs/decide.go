package jobs

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Package move decides all that concerns moves. This file tells it what the hub knows, and saves its answer.

// reader is a view, or a write under way.
type reader interface {
	clusterReader
	Order(clusterUID, uid string) (store.FeedRow, bool)
	Loss() recovery.Loss
}

func movable(r clusterReader, j store.Job) move.Job {
	a, _ := r.Assignment(j.UID)
	return move.Job{
		Job: j.Job, Holder: a, Move: j.Move, Earlier: j.Moves, Check: j.Trial, LastTerm: j.LastTerm, Wish: j.Wish, Replaceable: j.Replaceable,
		FailoverWaits: j.FailoverWaits, OldState: j.OldState, SourceFallback: j.SourceFallback,
	}
}

// world is what is known of a job, of the clusters that have a part in its moves, and of some more.
func (s *Service) world(r reader, j store.Job, now time.Time, clusterUIDs ...string) move.World {
	w := move.World{
		Job: movable(r, j), Clusters: map[string]move.Cluster{}, Sign: s.store.Sign(j, now), Now: now, Rules: s.Next,
		History: func(of flink.Job) fallback.History { return s.store.History(store.Job{Job: of}) },
	}
	w.LostAt = lostAt(r, w.Job.Holder, now)
	for _, m := range w.Job.AllMoves() {
		if m.IsFailover() && (!j.Moving() || j.Deleting) { // it may have to be repeated, or has left a doubt
			clusterUIDs = append(clusterUIDs, m.From)
		}
	}
	for _, uid := range slices.Concat(clusterUIDs, moveEnds(j), []string{w.Job.Holder.ClusterUID}) {
		w.Clusters[uid] = s.clusterFacts(r, j, uid)
	}
	return w
}

// lostAt is the time of the hub's last loss, if that came after an assignment; otherwise zero.
func lostAt(r reader, a flink.Assignment, now time.Time) time.Time {
	holder, _ := r.Cluster(a.ClusterUID)
	switch loss := r.Loss().FoundAt; {
	case holder.Recovery.Unconfirmed:
		return now
	case !loss.Before(a.Since), a.Why == foundAfterRestore:
		return loss
	}
	return time.Time{}
}

func (s *Service) clusterFacts(r reader, j store.Job, uid string) move.Cluster {
	cluster, _ := r.Cluster(uid)
	order, hasOrder := r.Order(uid, j.UID)
	row, _ := s.store.StatusOf(uid, j.UID)
	c := move.Cluster{
		Name: cluster.Name, Removed: cluster.State == store.ClusterRemoved, Banned: cluster.Banned, Replaced: cluster.Replaced,
		ReadsCopy: j.CopyIn(uid), HasOrder: hasOrder, HasTombstone: order.Deleted,
		Report: row.Report(),
	}
	if row.Nack != nil {
		c.Report.Refused, c.Report.Refusal = true, row.Nack.Text
	}
	c.Agent.Fences, c.Agent.Known = s.offers(uid, j.UID, feed.Fences)
	c.Agent.Offers, _ = s.offers(uid, j.UID, feed.Offers)
	c.Agent.Fallbacks, _ = s.offers(uid, j.UID, feed.Fallbacks)
	c.Agent.Histories, _ = s.offers(uid, j.UID, feed.Histories)
	c.Agent.KeepsHeads, _ = s.offers(uid, j.UID, feed.KeepsHeads)
	return c
}

// decide saves what follows from an event, and updates j. clusterUIDs are those that the event names.
func (s *Service) decide(t *store.Txn, j *store.Job, e move.Event, clusterUIDs ...string) error {
	w, changed := move.Decide(s.world(t, *j, t.Now(), clusterUIDs...), e)
	if !changed {
		return nil
	}
	j.Job, j.Move, j.Moves, j.Trial, j.LastTerm = w.Job.Job, w.Job.Move, w.Job.Earlier, w.Job.Check, w.Job.LastTerm
	j.Wish, j.FailoverWaits, j.OldState, j.SourceFallback = w.Job.Wish, w.Job.FailoverWaits, w.Job.OldState, w.Job.SourceFallback
	if f := w.Finding; f != nil {
		wasCopy := slices.ContainsFunc(j.Homes, func(h store.Home) bool { return h.ClusterUID == f.Cluster && h.Copy })
		isCopy := f.Storage == flink.StorageCopy || f.Storage == "" && wasCopy
		j.Homes = store.NewerHome(j.Homes, store.Home{ClusterUID: f.Cluster, At: t.Now(), Ready: f.Ready, Why: f.Why, Took: f.Took, Copy: isCopy})
	}
	if w.Note != "" {
		t.Note(w.Note)
	}
	t.PutJob(*j)
	if a, _ := t.Assignment(j.UID); a != w.Job.Holder {
		t.PutAssignment(w.Job.Holder)
	}
	for _, o := range w.Orders {
		if o.Drop {
			t.DropOrder(o.To.ClusterUID, j.UID)
		} else if err := s.tell(t, o.Job, o.To); err != nil {
			return err
		}
	}
	*j, _ = t.Job(j.UID)
	return s.pin(t, *j)
}

// changeMove runs a command about a job's moves in one write. The job's moves are looked at from then on.
func (s *Service) changeMove(ctx context.Context, who, verb, tenant, name string, change func(*store.Txn, *store.Job) error) (store.Job, error) {
	var job store.Job // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: verb, Object: object(tenant, name)}, func(t *store.Txn) error {
		j, ok := t.JobByName(tenant, name)
		if !ok {
			return ErrNotFound
		}
		if err := changeable(t, j, ""); err != nil {
			return err
		}
		err := change(t, &j)
		job = j
		return err
	})
	if err != nil {
		return store.Job{}, fmt.Errorf("move job %s: %w", object(tenant, name), err)
	}
	s.lookAtMoves(job)
	return job, nil
}

// decideIfDue saves what follows from an event that nobody has asked for. Without a change it takes no turn of the writer.
func (s *Service) decideIfDue(ctx context.Context, uid, who, verb string, e move.Event) (after store.Job, due bool, err error) {
	view := s.store.View()
	j, _ := view.Job(uid)
	if neverMoved := j.Move == nil && j.Trial == nil && j.Replaceable == ""; neverMoved || j.Unclear != "" {
		return j, false, nil
	}
	if _, due = move.Decide(s.world(&view, j, time.Now()), e); !due {
		return j, false, nil
	}
	after, err = s.changeMove(ctx, who, verb, j.Tenant, j.Name, func(t *store.Txn, j *store.Job) error { return s.decide(t, j, e) })
	return after, err == nil, err
}
