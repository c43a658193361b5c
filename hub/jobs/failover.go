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

// Rescue has a job continue in another cluster from its newest snapshot. Its cluster is taken for lost, and is not
// asked. to may be the name of the job's own cluster, whose agent was replaced.
func (s *Service) Rescue(ctx context.Context, who, tenant, name, to string) (store.Job, error) {
	return s.changeMove(ctx, who, "job.rescue", tenant, name, func(t *store.Txn, j *store.Job) error {
		if j.AwaitsTarget() {
			return s.redirect(t, j, who, to)
		}
		return s.failOver(t, j, who, to)
	})
}

func (s *Service) failOver(t *store.Txn, j *store.Job, who, to string) error {
	if j.Deleting {
		return deletingConflict()
	}
	target, ok := t.ClusterByName(to)
	if !ok || target.UID != holderOf(t, *j).UID {
		var faults []flink.Fault
		if target, faults = s.movesTo(t, *j, to); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
	}
	return s.decide(t, j, move.FailOver{To: target.UID, By: who}, target.UID)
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
	j.Labels, j.Annotations = want.Labels, want.Annotations
	t.Note(fmt.Sprintf("corrected for its failover: %v", flink.Diff(j.Spec, want.Spec)) + allowedText(j.Spec, want.Spec, flink.Status{}))
	err := s.decide(t, &j, move.Correct{To: o.home.UID, By: who, Spec: &want.Spec}, o.home.UID)
	return j, err
}

// redirect sends a failover to the cluster that a person named.
func (s *Service) redirect(t *store.Txn, j *store.Job, who, name string) error {
	to, ok := t.ClusterByName(name)
	if !ok || to.UID != j.Move.To {
		var faults []flink.Fault
		if to, faults = s.movesTo(t, *j, name); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
		if err := cleanedUp(t, *j, to); err != nil {
			return err
		}
	}
	t.Note("to " + to.Name)
	return s.decide(t, j, move.Correct{To: to.UID, By: who}, to.UID)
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

// endMoves ends the move and the check of a job that is deleted. It refuses while the move can still be canceled.
func (s *Service) endMoves(t *store.Txn, j *store.Job, policy flink.DeletePolicy) error {
	if j.Moving() && !j.AwaitsTarget() && !removed(holderOf(t, *j)) {
		return movingConflict(*j)
	}
	return s.decide(t, j, move.Delete{Policy: policy})
}
