package jobs

import (
	"context"
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// A failover has no source to go back to. So a person can change it while it is under way: its spec, its snapshot and its target.

func removed(c store.Cluster) bool { return c.State == store.ClusterRemoved || c.Banned }

// failsOver reports whether a job is in a failover, and has not run at the target yet.
func failsOver(j store.Job) bool {
	return j.AwaitsTarget() || j.Move != nil && j.Move.Kind == move.Rescue && j.Move.Phase == move.Starting
}

// checkCorrection is check for a job that awaits the target of its failover. It changes c to the cluster that the job goes to.
func (s *Service) checkCorrection(t *store.Txn, c *change, have store.Job) (outcome, error) {
	o, want := outcome{have: have, exists: true, moves: true}, &c.want.Spec
	o.home, _ = t.Cluster(have.Move.To)
	var faults []flink.Fault
	switch name := want.Cluster; {
	case want.Placed() && placedAt(o.home, want.Placement):
	case want.Placed():
		var against string
		if o.home, against = s.choose(t, c.want, ""); against != "" {
			faults = []flink.Fault{{Field: "spec.placement", Remedy: against}}
		}
	case name == "": // Validate says that it is required
	case name == o.home.Name, name == have.Spec.Cluster, name == clusterName(t, have.Move.From), s.unavailable(seenBy(t, have.Tenant), name) != "":
		want.Cluster = o.home.Name
	default:
		o.home, faults = s.home(t, c.want, have)
	}
	if len(faults) == 0 && o.home.UID != have.Move.To {
		if err := errors.Join(s.targetIdle(t, have), cleanedUp(t, have, o.home)); err != nil {
			return o, err
		}
	} else if len(faults) == 0 && sameNotes(have.Job, c.want) && flink.SpecEqual(destined(t, have), *want) {
		return outcome{have: have, exists: true, same: true}, nil
	}
	return o, s.refusal(t, o, *c, faults)
}

// correct gives a failover another spec. As in any move, the job has it once it starts at the target.
func (s *Service) correct(t *store.Txn, o outcome, want flink.Job, who string) (store.Job, error) {
	j := o.have
	j.Labels, j.Annotations, j.Move = want.Labels, want.Annotations, new(*j.Move)
	j.Move.Spec, j.Move.By = &want.Spec, who // the history shows the spec under this name
	t.Note(fmt.Sprintf("corrected for its failover: %v", flink.Diff(j.Spec, want.Spec)) + allowedText(j.Spec, want.Spec, flink.Status{}))
	err := s.retarget(t, &j, o.home)
	return j, err
}

// restartFailover has the target try again, from a snapshot that a person chose; empty: from the newest.
func (s *Service) restartFailover(t *store.Txn, j store.Job, from string) (store.Job, error) {
	j.Move = new(*j.Move)
	j.Move.Chosen = from
	t.Note("restart of its failover" + restartText(from, false))
	to, _ := t.Cluster(j.Move.To)
	err := s.retarget(t, &j, to)
	return j, err
}

// repeatFailover has the newest snapshot looked for again, if the job needs the one that a failover found and that is gone.
func (s *Service) repeatFailover(ctx context.Context, uid string) error {
	view := s.store.View()
	j, _ := view.Job(uid)
	a, _ := view.Assignment(uid)
	if _, ok := s.toRepeat(j, a); !ok {
		return nil
	}
	audit := store.Audit{Who: "hub", Verb: "job.rescue", Object: object(j.Tenant, j.Name)}
	_, err := s.changeMove(ctx, audit, j.Tenant, j.Name, func(t *store.Txn, j *store.Job, a flink.Assignment) error {
		m, ok := s.toRepeat(*j, a)
		if !ok {
			return nil
		}
		t.Note("again, since its snapshot is gone: " + m.Snapshot)
		m.ID, m.To, m.Arrival, m.TargetRestart = freshID(*j, t.Now()), a.ClusterUID, nextTerm(j, a), j.Restart+1
		j.Moves, j.Move = allMoves(*j), new(move.Begin(m, t.Now()))
		return s.carryOut(t, j, a)
	})
	return err
}

func (s *Service) toRepeat(j store.Job, a flink.Assignment) (move.Move, bool) {
	if j.Move == nil || j.Deleting || j.Moving() || failsOver(j) || j.Trial != nil && j.Trial.Phase == move.Preparing {
		return move.Move{}, false
	}
	return move.Repeat(allMoves(j), j.Job, s.said(a.ClusterUID, j.UID, a.Term).Status)
}

// redirect sends a failover to the cluster that a person named.
func (s *Service) redirect(t *store.Txn, j *store.Job, a flink.Assignment, who, name string) error {
	to, ok := t.ClusterByName(name)
	if !ok || to.UID != j.Move.To {
		var faults []flink.Fault
		if to, faults = s.movesTo(t, *j, a, name); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
		if err := cleanedUp(t, *j, to); err != nil {
			return err
		}
	}
	j.Move = new(*j.Move)
	j.Move.By = who
	t.Note("to " + to.Name)
	return s.retarget(t, j, to)
}

// cleanedUp refuses the lost cluster as the target while it may still run the job.
func cleanedUp(t *store.Txn, j store.Job, to store.Cluster) error {
	if _, told := t.Order(to.UID, j.UID); told && to.UID == j.Move.From {
		return &Invalid{Faults: []flink.Fault{{Field: "cluster", Value: to.Name, Remedy: cleansUp}}}
	}
	return nil
}

// targetIdle refuses to leave a target that was told to start the job, until it has confirmed the later order not to.
func (s *Service) targetIdle(t *store.Txn, j store.Job) error {
	a, _ := t.Assignment(j.UID)
	c := holderOf(t, j)
	if row, _ := s.store.StatusOf(c.UID, j.UID); c.UID != j.Move.To || removed(c) || row.Term > a.Term {
		return nil
	}
	return &Conflict{
		Field: "job " + j.Name, Want: "known to be stopped", Have: "possibly running in " + c.Name,
		Remedy: fmt.Sprintf("try again when that cluster has reported; `waterwheel why %s` says what to do if it is down", j.Name),
	}
}

// retarget asks a cluster anew to take over a job that awaits its target. An earlier target forgets the job.
func (s *Service) retarget(t *store.Txn, j *store.Job, to store.Cluster) error {
	a, _ := t.Assignment(j.UID)
	m := j.Move.Retry(t.Now())
	if to.UID != m.To {
		if err := s.dismiss(t, tombstone(*j), m.To, m.ArrivalTerm()); err != nil {
			return err
		}
		if a.ClusterUID == m.To { // a cluster cannot forget a job that is assigned to it
			a.ClusterUID, a.Since = to.UID, t.Now()
			t.PutAssignment(a)
		}
		m.To, m.Arrival = to.UID, nextTerm(j, a)
		if m.Spec != nil && m.Spec.Cluster != "" {
			m.Spec = new(*m.Spec)
			m.Spec.Cluster = to.Name
		}
		if j.Trial != nil && j.Trial.To == to.UID {
			j.Trial = nil
		}
	}
	j.Move = &m
	return s.carryOut(t, j, a)
}

// dismiss gives a tombstone to a cluster that still has an order for a job. A removed one cannot confirm it, so its order is dropped.
func (s *Service) dismiss(t *store.Txn, deleted flink.Job, cluster string, term int32) error {
	c, _ := t.Cluster(cluster)
	switch row, told := t.Order(cluster, deleted.UID); {
	case told && removed(c):
		t.DropOrder(cluster, deleted.UID)
	case told && !row.Deleted:
		return s.tell(t, deleted, flink.Assignment{JobUID: deleted.UID, ClusterUID: cluster, Term: term})
	}
	return nil
}

// endMove ends the move of a job that is deleted, if the move has nowhere to go back to. After a failover the target confirms the
// deletion, since the lost cluster may never do so.
func (s *Service) endMove(t *store.Txn, j *store.Job, policy flink.DeletePolicy) error {
	a, _ := t.Assignment(j.UID)
	switch {
	case failsOver(*j):
	case j.Moving() && removed(holderOf(t, *j)):
		return s.giveUp(t, *j, a, store.Cluster{})
	case j.Moving():
		return movingConflict(*j)
	default:
		return nil
	}
	m := j.Move.Abort(t.Now(), "the job was deleted")
	j.Move = &m
	a.ClusterUID, a.Term = m.To, m.ArrivalTerm()
	t.PutAssignment(a)
	if m.Replaces() {
		return nil
	}
	deleted := tombstone(*j)
	if policy == flink.DeleteOrphan {
		deleted.Policy = policy
	}
	return s.dismiss(t, deleted, m.From, m.Term)
}
