package jobs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// standsBy is how long a run waits at the target for the job: longer than the phases before may take.
const standsBy = 2 * time.Hour

// carryOut writes what both ends are told in the phase that a move has come to, with the phase itself.
func (s *Service) carryOut(t *store.Txn, j *store.Job, a flink.Assignment) error {
	m := j.Move
	source := flink.Assignment{JobUID: j.UID, ClusterUID: m.From, Term: m.Term}
	target := flink.Assignment{JobUID: j.UID, ClusterUID: m.To, Term: m.ArrivalTerm()}
	if m.Phase != move.Tidying && !m.Over() { // these write no order for the cluster that holds the job
		j.Fallback = s.store.Reported(*j, a.ClusterUID).Fallback // an edit may have taken over, or failed, since the last phase
	}
	if m.Phase == move.Preparing || m.Phase == move.Starting {
		s.noteOldState(t, j)
	}
	switch m.Phase {
	case move.Preparing:
		if fences, _ := s.offers(m.To, j.UID, feed.Fences); m.Kind == move.Rescue {
			m = new(*m)
			m.Fences, m.Storage, j.Move = fences && m.Below != "", "", m
			if j.CopyIn(m.To) {
				m.Storage = flink.StorageCopy
			}
		}
		s.put(t, *j)
		return s.tell(t, standby(t, *j, *m), target)
	case move.Releasing:
		j.Fallback = interrupted(*j)
		j.Restart, j.RestartFrom, j.Unsaved = m.SourceRestart, "", false
		s.put(t, *j)
		return s.tell(t, s.leaving(*j), source)
	case move.Starting:
		err := s.arrive(t, j, target)
		if m.Kind != move.Rescue || m.Replaces() {
			return err
		}
		return errors.Join(err, s.dismiss(t, tombstone(*j), m.From, m.Term)) // it hears that when it comes back
	case move.Returning:
		j.Restart = m.TargetRestart
		s.put(t, *j)
		return s.tell(t, s.paused(*j, m.To), target)
	case move.Tidying:
		s.put(t, *j)
		return s.tell(t, tombstone(*j), source)
	case move.Undoing:
		return s.undo(t, j, a, source, target)
	case move.Moved, move.Failed:
		j.SourceFallback = flink.Fallback{}
		s.put(t, *j)
	}
	return nil
}

// arrive gives a job to the cluster that it goes to.
func (s *Service) arrive(t *store.Txn, j *store.Job, target flink.Assignment) error {
	m := j.Move
	j.Generation++
	s.change(t, j, m.To)
	j.Restart, j.RestartFrom, j.Unsaved, j.Requests = m.TargetRestart, m.StartsFrom(), false, pauses(j.Requests)
	if !j.RunningSpec().Stateful() {
		j.RestartFrom = ""
	}
	return s.hand(t, j, target, "moved here")
}

// change gives a job the spec that it has at the other end.
func (s *Service) change(t *store.Txn, j *store.Job, cluster string) {
	j.Fallback = interrupted(*j)
	if other := j.Move.Spec; other != nil {
		if cluster == j.Move.To {
			j.SourceFallback, j.Fallback = j.Fallback, atTarget(*j, *other)
		} else {
			j.Fallback = j.SourceFallback
		}
		j.Move = new(*j.Move)
		j.Move.Spec, j.Spec = new(j.Spec), *other
		if j.Move.Kind == move.Rescue {
			j.Move.Spec = nil // it cannot go back, and may arrive again from another snapshot
		}
		return
	}
	if j.Spec.Cluster != "" {
		j.Spec.Cluster = clusterName(t, cluster)
	}
}

// undo leaves a job at the source, or gives it back.
func (s *Service) undo(t *store.Txn, j *store.Job, a, source, target flink.Assignment) error {
	m := j.Move
	switch {
	case m.Replaces(), m.Kind == move.Rescue && a.ClusterUID == m.To: // there is nowhere else to go: it starts as well as it can
		j.Move = new(*m)
		j.Move.Phase = move.Failed
		return s.arrive(t, j, target)
	case a.ClusterUID == m.To: // it had begun there
		j.Generation++
		s.change(t, j, m.From)
		j.Restart, j.RestartFrom = m.TargetRestart+1, m.Snapshot
		source.Term = nextTerm(j, a)
		return errors.Join(s.hand(t, j, source, "came back"), s.tell(t, tombstone(*j), target))
	}
	if said := s.said(m.From, j.UID, m.Term).Status; j.RestartFrom == "" && said.Run == 0 {
		j.RestartFrom = s.arrivedWith(t, *j)
	}
	_, err := s.write(t, *j, a)
	return errors.Join(err, s.tell(t, tombstone(*j), target))
}

// carryOutTrial is carryOut for a check of another cluster: the job's own order stays as it is.
func (s *Service) carryOutTrial(t *store.Txn, j *store.Job) error {
	m := j.Trial
	target := flink.Assignment{JobUID: j.UID, ClusterUID: m.To, Term: m.ArrivalTerm()}
	switch m.Phase {
	case move.Preparing:
		t.PutJob(*j)
		if m.Watches() && (m.Ready || m.Storage != "") {
			return nil // its order stands
		}
		return s.tell(t, standby(t, *j, *m), target)
	case move.Undoing:
		j.Homes = homesAfter(j.Homes, *m, t.Now())
		t.PutJob(*j)
		return s.tell(t, tombstone(*j), target)
	case move.Releasing, move.Starting, move.Tidying, move.Returning, move.Moved, move.Failed:
		t.PutJob(*j)
	}
	return nil
}

// endTrial ends the check of another cluster for a job that is deleted. Once the job is gone, nothing would end the run there.
func (s *Service) endTrial(t *store.Txn, j *store.Job) error {
	m := j.Trial
	if m == nil || m.Phase != move.Preparing {
		return nil
	}
	j.Trial = nil
	return s.dismiss(t, tombstone(*j), m.To, m.ArrivalTerm())
}

// put writes a job without an order.
func (s *Service) put(t *store.Txn, j store.Job) {
	j.UpdatedAt = t.Now()
	t.PutJob(j)
}

// hand gives a job to a cluster.
func (s *Service) hand(t *store.Txn, j *store.Job, a flink.Assignment, why string) error {
	a.Since, a.Why = t.Now(), why
	t.PutAssignment(a)
	j.UpdatedAt = t.Now()
	written, err := s.write(t, *j, a)
	*j = written
	return err
}

// tell writes the order that a cluster gets about a job.
func (s *Service) tell(t *store.Txn, j flink.Job, a flink.Assignment) error {
	saved, _ := t.Job(j.UID)
	if err := changeable(t, saved, a.ClusterUID); err != nil {
		return err
	}
	unflag(t, a.ClusterUID, j.UID)
	return s.saveOrder(t, j, a)
}

// saveOrder is tell without the question whether the job may be changed.
func (s *Service) saveOrder(t *store.Txn, j flink.Job, a flink.Assignment) error {
	if j.Spec.Cluster == "" {
		j.Spec.Cluster = clusterName(t, a.ClusterUID) // an agent gets no job without
	}
	order := flink.OrderFor(j, a)
	if tenant, _ := t.Tenant(j.Tenant); !j.Deleting {
		order.TenantRules = tenant.HealingRules
	}
	if err := s.annotatePins(t, &order); err != nil {
		return err
	}
	body, err := s.encodeFor(a.ClusterUID, &order, j.Fallback.Resume)
	if err != nil {
		return fmt.Errorf("encode the order: %w", err)
	}
	saved, _ := t.Job(j.UID)
	t.PutOrder(store.FeedRow{
		ClusterUID: a.ClusterUID, UID: j.UID, Generation: order.Generation, Term: order.Term,
		Deleted: order.Deleted, Policy: order.Policy, Body: body, Schema: OrderSchema, MayHaveRun: saved.MayHaveRun == a.Term,
	})
	return nil
}

// paused is a job that is to stop with its state kept.
func (s *Service) paused(j store.Job, cluster string) flink.Job {
	if recent, known := s.offers(cluster, j.UID, feed.Offers); recent && known && j.Spec.State != flink.StateSuspended {
		j.Annotations = withAnnotation(j.Annotations, recovery.StoppedAnnotation)
	}
	j.Spec.State, j.Requests = flink.StateSuspended, nil
	return j.Job
}

// leaving is a job that stops for its move.
func (s *Service) leaving(j store.Job) flink.Job {
	job, running := s.paused(j, j.Move.From), j.RunningSpec()
	recent, known := s.takesFallback(j.Move.From, j.UID) // an older agent may refuse annotations
	if recent && known && flink.TakesNativeSavepoint(running, *cmp.Or(j.Move.Spec, &running)) {
		job.Annotations = withAnnotation(job.Annotations, flink.NativeSavepointAnnotation)
	}
	return job
}

// withAnnotation is a copy of annotations with one more, which is "true".
func withAnnotation(have map[string]string, key string) map[string]string {
	all := map[string]string{key: "true"}
	maps.Copy(all, have)
	return all
}

// tombstone is a job that a cluster is to forget. Nothing of it runs there then.
func tombstone(j store.Job) flink.Job {
	j.Deleting, j.Policy, j.Requests = true, flink.DeleteCancel, nil
	return j.Job
}

// standby is the job as its target gets it: nothing runs, and a run is to be ready.
func standby(t *store.Txn, j store.Job, m move.Move) flink.Job {
	j.Fallback = interrupted(j)
	if m.Spec != nil {
		j.Fallback = atTarget(j, *m.Spec)
		j.Spec = *m.Spec
	}
	from := m.Snapshot
	if m.Kind == move.Rescue || m.Watches() || !j.RunningSpec().Stateful() {
		from = "" // the target is to find it, or there is none
	}
	j.Generation++ // as it has when it comes
	j.Spec.Cluster, j.Spec.State = clusterName(t, m.To), flink.StateSuspended
	j.Restart, j.RestartFrom, j.Unsaved = m.TargetRestart, "", false
	j.Requests = []flink.Request{{ID: m.Request(), Verb: flink.StandBy, Target: from, Below: m.Below, NotAfter: t.Now().Add(standsBy)}}
	if m.Fences {
		j.Requests[0].Watch, j.Requests[0].Fence = m.Term, m.Kind == move.Rescue
	}
	return j.Job
}

func clusterName(t *store.Txn, uid string) string {
	c, _ := t.Cluster(uid)
	return c.Name
}
