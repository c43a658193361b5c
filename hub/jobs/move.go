package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// maxMoves is how many earlier moves of a job stay on record.
const maxMoves = 10

// Move has a job go to another cluster, with its state. If its cluster was removed, it continues from its newest snapshot.
func (s *Service) Move(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.changeMove(ctx, store.Audit{Who: who, Verb: "job.move", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		switch {
		case j.AwaitsTarget():
			if err := s.targetIdle(t, *j); err != nil {
				return err
			}
			return s.redirect(t, j, a, who, to)
		case removed(holderOf(t, *j)): // neither its hold nor its part in a move can end
			return s.rescue(t, j, a, who, to)
		}
		target, err := s.target(t, *j, a, to)
		if err == nil {
			err = s.free(*j)
		}
		if err != nil {
			return err
		}
		return s.begin(t, j, a, departure{to: target, by: who})
	})
}

// Rescue has a job continue in another cluster from its newest snapshot. Its cluster is taken for lost, and is not
// asked. to may be the name of the job's own cluster, whose agent was replaced.
func (s *Service) Rescue(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.changeMove(ctx, store.Audit{Who: who, Verb: "job.rescue", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		if j.AwaitsTarget() {
			return s.redirect(t, j, a, who, to)
		}
		return s.rescue(t, j, a, who, to)
	})
}

func (s *Service) rescue(t *store.Txn, j *store.Job, a flink.Assignment, who, to string) error {
	if j.Deleting {
		return deletingConflict()
	}
	target, ok := t.ClusterByName(to)
	if !ok || target.UID != a.ClusterUID {
		var faults []flink.Fault
		if target, faults = s.movesTo(t, *j, a, to); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
	}
	err := s.giveUp(t, *j, a, target)
	return errors.Join(err, s.begin(t, j, a, departure{to: target, by: who, kind: move.Rescue}))
}

// giveUp ends a move that a lost cluster had a part in. Whoever has something of the job besides it and the next target forgets that.
func (s *Service) giveUp(t *store.Txn, j store.Job, a flink.Assignment, next store.Cluster) error {
	if !j.Moving() {
		return nil
	}
	var errs []error
	for _, end := range []flink.Assignment{{ClusterUID: j.Move.From, Term: j.Move.Term}, {ClusterUID: j.Move.To, Term: j.Move.ArrivalTerm()}} {
		if end.ClusterUID != a.ClusterUID && end.ClusterUID != next.UID {
			end.JobUID = j.UID
			errs = append(errs, s.tell(t, tombstone(j), end))
		}
	}
	return errors.Join(errs...)
}

// Try has a cluster check whether it can take a job over. The job stays where it is.
func (s *Service) Try(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.changeMove(ctx, store.Audit{Who: who, Verb: "job.try", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		target, err := s.target(t, *j, a, to)
		switch {
		case err != nil:
			return err
		case j.Watched():
			return &Conflict{Field: "status.trial", Want: "over", Have: string(j.Trial.Phase), Remedy: "the job's cluster is silent, and a run stands by for it in " + clusterName(t, j.Trial.To)}
		case j.Trial != nil && j.Trial.Phase == move.Preparing:
			return &Conflict{Field: "status.trial", Want: "over", Have: string(j.Trial.Phase), Remedy: "another cluster is being checked for the job; try again in a minute"}
		}
		trial := s.departs(t, j, a, departure{to: target, by: who, kind: move.Trial})
		j.Trial = &trial
		t.Note("in " + target.Name)
		return s.carryOutTrial(t, j)
	})
}

// target is the cluster that a job is to go to.
func (s *Service) target(t *store.Txn, j store.Job, a flink.Assignment, to string) (store.Cluster, error) {
	switch {
	case j.Deleting:
		return store.Cluster{}, deletingConflict()
	case j.Moving():
		return store.Cluster{}, movingConflict(j)
	}
	c, faults := s.movesTo(t, j, a, to)
	if len(faults) > 0 {
		return store.Cluster{}, &Invalid{Faults: faults}
	}
	return c, nil
}

// free refuses to move a job that the owner of its cluster holds: nobody would stop it there.
func (s *Service) free(j store.Job) error {
	row, _ := s.store.Status(j.UID)
	held := row.Status.Condition(flink.ConditionHeld)
	if held.Status != flink.True {
		return nil
	}
	return &Conflict{Field: "job " + j.Name, Want: "free to leave", Have: "held", Remedy: held.Message + ". Ask the owner of the cluster to remove the hold"}
}

// movesTo is the cluster that a job can move to, or what stands against it.
func (s *Service) movesTo(t *store.Txn, j store.Job, a flink.Assignment, to string) (c store.Cluster, faults []flink.Fault) {
	clusters := seenBy(t, j.Tenant)
	c, ok := clusters.ClusterByName(to)
	var remedy string
	switch {
	case to == "":
		remedy = "is required: the name of a cluster"
	case !ok:
		remedy = clusterRemedy(clusters, to)
	case a.ClusterUID == c.UID:
		remedy = "the job is there already"
	default:
		remedy = cmp.Or(takesNone(c, j.Spec.Placement), s.unserved(c, j.Tenant))
	}
	if remedy == "" && stillThere(t, j, c) {
		remedy = cleansUp
	}
	if remedy != "" {
		faults = append(faults, flink.Fault{Field: "cluster", Value: to, Remedy: remedy})
	}
	return c, faults
}

const cleansUp = "the cluster is still cleaning up after an earlier run of the job: try again in a few seconds, or when it is connected"

// takesNone is why a cluster gets no job with a placement; empty: it may.
func takesNone(c store.Cluster, p flink.Placement) string {
	switch lacks := place.Lacks(c.Name, c.Labels, p.Selector); {
	case c.State != store.ClusterJoined:
		return "its agent has not joined yet"
	case c.Banned:
		return "the cluster is banned: use another"
	case c.Cordoned:
		return fmt.Sprintf("the cluster is cordoned: use another, or run `waterwheel uncordon %s`", c.Name)
	case lacks != "":
		return "spec.placement.selector does not allow it: the cluster does not have " + lacks
	}
	return ""
}

// stillThere reports whether a cluster has something of a job left, and was not only asked whether it can run it.
func stillThere(t *store.Txn, j store.Job, c store.Cluster) bool {
	_, told := t.Order(c.UID, j.UID)
	checked := j.Trial != nil && j.Trial.Phase == move.Preparing && j.Trial.To == c.UID
	takesPart := j.Moving() && (j.Move.From == c.UID || j.Move.To == c.UID)
	return told && !checked && !takesPart
}

// CancelMove has a job that is moving stay where it was, or go back.
func (s *Service) CancelMove(ctx context.Context, who, tenant, name string) (store.Job, error) {
	return s.changeMove(ctx, store.Audit{Who: who, Verb: "job.move-cancel", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j *store.Job, _ flink.Assignment) error {
		if !j.Moving() {
			return nothingToCancel(*j)
		}
		j.Move = new(*j.Move)
		j.Move.Canceled = true
		t.PutJob(*j)
		return nil
	})
}

func (s *Service) changeMove(ctx context.Context, audit store.Audit, tenant, name string, change func(*store.Txn, *store.Job, flink.Assignment) error) (store.Job, error) {
	var job store.Job // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		j, ok := t.JobByName(tenant, name)
		if !ok {
			return ErrNotFound
		}
		if err := changeable(t, j, ""); err != nil {
			return err
		}
		a, _ := t.Assignment(j.UID)
		if err := change(t, &j, a); err != nil {
			return err
		}
		job = j
		return nil
	})
	if err != nil {
		return store.Job{}, fmt.Errorf("move job %s: %w", object(tenant, name), err)
	}
	s.look(job.UID)
	return job, nil
}

// departure is a move that somebody asked for.
type departure struct {
	to    store.Cluster
	by    string
	kind  move.Kind
	until time.Time   // of a watch
	term  int32       // at the target; 0: a new one
	spec  *flink.Spec // that the job is to have there; nil: the one it has
}

// begin has a job leave for another cluster.
func (s *Service) begin(t *store.Txn, j *store.Job, a flink.Assignment, d departure) error {
	if from, _ := t.Cluster(a.ClusterUID); from.State == store.ClusterRemoved || from.Banned {
		d.kind = move.Rescue // nobody is left to be asked
	}
	j.Moves = allMoves(*j)
	sign := s.store.Sign(*j, t.Now())
	if j.Watched() && j.Trial.To == d.to.UID && d.kind == move.Rescue && j.Trial.Arrival == j.LastTerm && j.Trial.Term == a.Term {
		d.term = j.Trial.Arrival // the run that stands by belongs to it
	}
	if j.Watched() {
		j.Homes = homesAfter(j.Homes, *j.Trial, t.Now())
		j.Trial = new(*j.Trial)
		j.Trial.Canceled = true
	}
	if j.Trial != nil && j.Trial.To == d.to.UID {
		j.Trial = nil // its run there can take the job over
	}
	j.FailoverWaits = ""
	m := s.departs(t, j, a, d)
	if beat := t.Now().Add(-sign.Age); d.kind == move.Rescue && sign.State != "" && beat.After(m.StopsAt) {
		m.StopsAt = beat // it has worked for longer than its agent could report
	}
	j.Move = &m
	note := "to " + d.to.Name
	if d.spec != nil {
		note += allowedText(j.Spec, *d.spec, flink.Status{})
	}
	t.Note(note)
	return s.carryOut(t, j, a)
}

// allMoves are the last moves of a job, the newest last.
func allMoves(j store.Job) []move.Move {
	if j.Move == nil {
		return j.Moves
	}
	return append(slices.Clone(j.Moves[max(0, len(j.Moves)+1-maxMoves):]), *j.Move)
}

// nextTerm is a term that no cluster ever had of a job: one that was asked before may have something left of that time.
func nextTerm(j *store.Job, a flink.Assignment) int32 {
	last := max(j.LastTerm, a.Term)
	for _, m := range []*move.Move{j.Move, j.Trial} {
		if m != nil {
			last = max(last, m.ArrivalTerm())
		}
	}
	j.LastTerm = last + 1
	return j.LastTerm
}

// departs is a move in its first phase.
func (s *Service) departs(t *store.Txn, j *store.Job, a flink.Assignment, d departure) move.Move {
	row, _ := s.store.StatusOf(a.ClusterUID, j.UID)
	said := row.LastWords()
	restart := after(j.Restart, row.Status.RecordedRestart)
	*j = s.store.Reported(*j, a.ClusterUID)
	if holderOf(t, *j).Recovery.Unconfirmed {
		leaveOutTerms(t, j)
	}
	m := move.Move{
		ID: freshID(*j, t.Now()), Kind: d.kind, From: a.ClusterUID, To: d.to.UID, Term: a.Term, Arrival: d.term, By: d.by, Spec: d.spec,
		Snapshot: said.Snapshot.Path, SourceRestart: restart, TargetRestart: restart + 1, Until: d.until,
	}
	if m.Arrival == 0 {
		m.Arrival = nextTerm(j, a)
	}
	if d.kind == move.Rescue {
		m.SnapshotAt, m.StopsAt = said.Snapshot.CompletedAt, said.AsOf
	}
	if from := s.arrivedWith(t, *j); from != "" {
		m.Snapshot, m.SnapshotAt = from, time.Time{}
	}
	below := directoryOf(j.UID, said.CheckpointsDir, row.Status.Links.SavepointsDir, m.Snapshot)
	switch fences, known := s.offers(m.To, j.UID, feed.Fences); {
	case d.kind == move.Rescue:
		m.Below = below
		m = m.After(j.Moves)
	case d.kind == move.Trial && fences && known && row.Status.Fence.On && below != "":
		m.Below, m.Fences = below, true
	}
	return move.Begin(m, t.Now())
}

// directoryOf is a job's directory in the state storage, by the first of some paths that lies in it; empty: none does.
func directoryOf(uid string, paths ...string) string {
	for _, p := range paths {
		if root, _, ok := strings.Cut(p, "/"+uid+"/"); ok {
			return root + "/" + uid
		}
	}
	return ""
}

// arrivedWith is the snapshot that a move gave a job, as long as the job's cluster has reported none; empty: there is no such one.
func (s *Service) arrivedWith(t *store.Txn, j store.Job) string {
	a, _ := t.Assignment(j.UID)
	said := s.said(a.ClusterUID, j.UID, a.Term).LastWords()
	if j.Move == nil || !said.Snapshot.IsZero() || said.State == flink.Finished || flink.IsNothing(j.RestartFrom) || !j.RunningSpec().Stateful() {
		return ""
	}
	if j.RestartFrom == "" && j.Restart == j.Move.SourceRestart { // the order to release the job names none
		return j.Move.Snapshot
	}
	return j.RestartFrom
}

// look has a job's moves looked at from now on.
func (s *Service) look(uid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moving[uid] = time.Now()
}
