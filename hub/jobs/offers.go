package jobs

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
)

// After a restore each agent offers its orders. Each write here settles one job and can be repeated, and the cluster is confirmed
// last. So a hub that is killed in between asks for the same offer again.

// maxUnverified is how many orders that the hub cannot verify are listed for one cluster.
const maxUnverified = 100

// Offered takes some of the live orders that a cluster's agent has.
func (s *Service) Offered(ctx context.Context, clusterUID string, rows []store.FeedRow) error {
	view, history := s.store.View(), s.store.Ancestry()
	c, _ := view.Cluster(clusterUID)
	for _, row := range rows {
		if row.Version.EpochNumber < c.Recovery.Epoch || !lost(row.Version, history) {
			continue
		}
		row.ClusterUID = clusterUID
		order, signed := s.verified(row)
		audit := store.Audit{Who: "restore", Verb: "job.recover", Object: row.UID}
		_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
			own, told := t.Order(clusterUID, row.UID)
			overruled := told && !own.Version.Before(row.Version) && own.Term >= row.Term
			step := s.takeOffer(t, row, order, recovery.Offer{Signed: signed, Overruled: overruled})
			if signed && c.Serves(order.Tenant) {
				t.About(object(order.Tenant, order.Name))
			}
			t.Note(fmt.Sprintf("%s: %s in %s, generation %d, term %d", step, object(order.Tenant, order.Name), c.Name, row.Generation, row.Term))
			return nil
		})
		if err != nil {
			return fmt.Errorf("take the offer of job %s: %w", row.UID, err)
		}
	}
	return nil
}

// lost reports whether a hub with this history does not know the write that a version names.
func lost(v store.Version, history []store.Span) bool {
	return v.EpochNumber >= history[0].Epoch.Number && !slices.ContainsFunc(history, func(s store.Span) bool {
		return s.Epoch.Number == v.EpochNumber && v.Revision <= s.Last
	})
}

// verified is the order in a row, if the hub signed that row and can read all of it.
func (s *Service) verified(row store.FeedRow) (flink.Order, bool) {
	if row.Deleted || row.Schema != OrderSchema || !s.Signed(row) {
		return flink.Order{}, false
	}
	order, err := s.Decode(row.Body)
	if err != nil {
		return flink.Order{}, false
	}
	return order, true
}

// takeOffer adds to the facts about a lost order what the hub has, and does what follows.
func (s *Service) takeOffer(t *store.Txn, row store.FeedRow, order flink.Order, facts recovery.Offer) recovery.Step {
	row.Tenant = order.Tenant
	named, taken := t.JobByName(order.Tenant, order.Name)
	facts.Closed = !t.MayHave(row)
	facts.Term, facts.StandBy, facts.Job = row.Term, recovery.StandsBy(order), knownJob(t, row)
	facts.StandBy = facts.StandBy || rehearsal.IsMarked(order.Annotations) // it must not become a job either
	facts.NameTaken, facts.NameMissing = taken, named.Unclear == recovery.Missing || taken && isLeftBehind(t, named)
	j, _ := t.Job(row.UID)
	own, told := t.Order(row.ClusterUID, row.UID)
	facts.Preparing = told && command.MovesTo(j, row.ClusterUID) && j.Move.Phase == move.Preparing && own.Term == row.Term
	step := recovery.JudgeOffer(facts)
	switch step {
	case recovery.Resend:
		t.PutOrder(own)
	case recovery.Adopt:
		adopt(t, row, order)
	case recovery.Replace:
		s.drop(t, named)
		return s.takeOffer(t, row, order, facts) // a namesake may have the name now
	case recovery.Queue:
		t.PutOrder(row)
		if n := (store.Namesake{ClusterUID: row.ClusterUID, UID: row.UID}); !slices.Contains(named.Namesakes, n) {
			named.Namesakes = append(slices.Clip(named.Namesakes), n)
			t.PutJob(named)
		}
	case recovery.Flag:
		flagUnverified(t, row)
	case recovery.Stop:
		stopCopy(t, row, flink.DeleteCancel)
		if hasPassedName := facts.Job == nil && taken && recovery.Searches(order); hasPassedName {
			doubtPredecessor(t, named)
		}
	default:
	}
	return step
}

// doubtPredecessor makes a job unclear whose name a later job has had, unless its own cluster has confirmed it. That cluster may never
// answer, and a failover would continue from the state that the job had at its deletion.
func doubtPredecessor(t *store.Txn, j store.Job) {
	if holder := holderOf(t, j); holder.Recovery.Unconfirmed {
		a, _ := t.Assignment(j.UID)
		withoutCluster(t, j, a, holder.UID)
	}
}

// knownJob is what the hub has of the job of a row; nil: nothing.
func knownJob(t *store.Txn, row store.FeedRow) *recovery.Job {
	j, ok := t.Job(row.UID)
	if !ok {
		return nil
	}
	a, _ := t.Assignment(row.UID)
	return &recovery.Job{Here: a.ClusterUID == row.ClusterUID, Term: a.Term, Deleting: j.Deleting}
}

const foundAfterRestore = "found here after a restore of the hub"

// adopt makes an offered order the job. The cluster gets the same bytes again, so nothing restarts.
func adopt(t *store.Txn, row store.FeedRow, order flink.Order) {
	if _, ok := t.Tenant(order.Tenant); !ok {
		t.PutTenant(store.Tenant{Name: order.Tenant, HealingRules: order.TenantRules})
	}
	j, known := t.Job(row.UID)
	before, _ := t.Assignment(row.UID)
	a := before
	if a.ClusterUID != row.ClusterUID || a.Term != row.Term {
		a = flink.Assignment{JobUID: row.UID, ClusterUID: row.ClusterUID, Term: row.Term, Since: t.Now(), Why: foundAfterRestore}
		t.PutAssignment(a)
	}
	var stopped bool
	if !maps.Equal(j.Spec.SecretVersions, order.Spec.SecretVersions) {
		j.SecretsChosen = t.Revision()
	}
	j.Job, stopped = recovery.Rebuild(adoptSealed(t, order), j.Job)
	j.History = history.WithoutBackupHead(j.History)
	adoptKeep(&j, order)
	adoptPins(&j, order)
	j.Planned, j.ReturnsTo = order.PlannedRestart(), order.ReturnsTo()
	last := j.Move
	abandonMoves(t, &j, a)
	if last != nil && last.Settled() && last.To == a.ClusterUID && last.ArrivalTerm() == a.Term && !stopped {
		j.Move = last // it brought the job here, and a failover may yet have to look for another snapshot
	}
	if a.ClusterUID != before.ClusterUID {
		release(t, before.ClusterUID, a)
	}
	if a.Term != before.Term { // its last move is not the one that brought it here
		j.Moves, j.Move = movable(t, j).AllMoves(), nil
	}
	j.Unclear, j.OldState, j.LastTerm, j.UpdatedAt = "", order.OldState(), max(j.LastTerm, a.Term), t.Now()
	if order.Annotations[move.ReplaceableAnnotation] != "" {
		j.Replaceable = history.LastNamed(j.Job)
	}
	if from := order.Annotations[move.ArrivedAnnotation]; from != "" && order.History == nil {
		arrival := history.NewStart(order.Restart-1, from, flink.IntentByMove) // the order to stop has counted one more
		arrival.Term = order.Term
		j.History = history.With(j.History, arrival)
	}
	if stopped {
		j.Unclear = recovery.StoppedForMove
	}
	if !known {
		j.CreatedAt = t.Now()
	}
	t.PutJob(j)
	t.PutOrder(row)
}

// abandonMoves forgets a move and a check that were under way at the backup. Only the holder keeps its order.
func abandonMoves(t *store.Txn, j *store.Job, holder flink.Assignment) {
	for _, m := range []**move.Move{&j.Move, &j.Trial} {
		if *m == nil || (*m).Over() {
			continue
		}
		release(t, (*m).From, holder)
		release(t, (*m).To, holder)
		j.LastTerm, *m = max(j.LastTerm, (*m).ArrivalTerm()), nil
	}
	j.SourceFallback = flink.Fallback{}
}

// release ends the order of a cluster that does not hold a job. An unconfirmed cluster with a later term keeps it: the job may run
// there by now, and its offer tells.
func release(t *store.Txn, clusterUID string, holder flink.Assignment) {
	c, _ := t.Cluster(clusterUID)
	switch row, told := t.Order(clusterUID, holder.JobUID); {
	case !told, clusterUID == holder.ClusterUID:
	case command.IsRemoved(c):
		t.DropOrder(clusterUID, row.UID)
	case !row.Deleted && (row.Term < holder.Term || !c.Recovery.Unconfirmed):
		putTombstone(t, row, flink.DeleteCancel)
	}
}

func putTombstone(t *store.Txn, row store.FeedRow, policy flink.DeletePolicy) {
	t.PutOrder(store.FeedRow{
		ClusterUID: row.ClusterUID, UID: row.UID, Generation: row.Generation, Term: row.Term, Deleted: true, Policy: policy, Schema: OrderSchema,
	})
}

// stopCopy has a cluster delete what it has of a job.
func stopCopy(t *store.Txn, row store.FeedRow, policy flink.DeletePolicy) {
	j, known := t.Job(row.UID)
	a, _ := t.Assignment(row.UID)
	switch {
	case !known:
	case j.Deleting && a.ClusterUID == row.ClusterUID:
		policy, a.Term = j.Policy, row.Term // the report that it is gone names this term
		t.PutAssignment(a)
	default:
		j.LastTerm = max(j.LastTerm, row.Term)
		withoutCluster(t, j, a, row.ClusterUID)
	}
	putTombstone(t, row, policy)
}

// withoutCluster saves a job of which one cluster has nothing any more.
func withoutCluster(t *store.Txn, j store.Job, a flink.Assignment, clusterUID string) {
	switch {
	case a.ClusterUID == clusterUID:
		j.Unclear = recovery.Missing
		abandonMoves(t, &j, a)
	case command.MovesTo(j, clusterUID):
		if j.Move.Phase == move.Releasing && j.Spec.State != flink.StateSuspended {
			j.Unclear = recovery.StoppedForMove
		}
		abandonMoves(t, &j, a)
	case j.Trial != nil && !j.Trial.Over() && j.Trial.To == clusterUID:
		j.Trial = nil
	}
	t.PutJob(j)
}

// Confirmation ends a cluster's offer.
type Confirmation struct {
	Offered  func(uid string) bool // whether the agent has a job
	MaxEpoch int64                 // the latest that the agent saw
	Cursor   string                // of the agent
}

// Confirm settles the orders that the hub has for a cluster, whose offer is complete. Then changes no longer wait for it.
func (s *Service) Confirm(ctx context.Context, clusterUID string, c Confirmation) error {
	rows, _, _ := s.store.Feed(clusterUID, 0, math.MaxInt, func(r store.FeedRow) bool { return !r.Deleted })
	for _, row := range rows {
		said, _ := s.store.StatusOf(clusterUID, row.UID)
		facts := recovery.Order{Offered: c.Offered(row.UID), Unseen: row.Version.EpochNumber > c.MaxEpoch && said.Status.Run == 0}
		_, err := s.store.Write(ctx, store.Audit{Who: "restore", Verb: "job.recover", Object: row.UID}, func(t *store.Txn) error {
			if now, _ := t.Order(clusterUID, row.UID); now.Version == row.Version {
				s.settleOrder(t, row, facts)
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("settle job %s: %w", row.UID, err)
		}
	}
	if err := s.settleInheritance(ctx, clusterUID); err != nil {
		return err
	}
	if err := s.refreshOrders(ctx, clusterUID); err != nil {
		return err
	}
	_, err := s.store.Write(ctx, store.Audit{Who: "restore", Verb: "cluster.confirm", Object: "cluster/" + clusterUID}, func(t *store.Txn) error {
		cluster, _ := t.Cluster(clusterUID)
		cluster.Recovery = store.Recovery{Epoch: t.Epoch().Number, Cursor: c.Cursor, Unverified: cluster.Recovery.Unverified}
		t.PutCluster(cluster)
		return nil
	})
	s.repin.Store(true)
	return err
}

// refreshOrders gives the jobs of a cluster the healing rules and pins that changed while it was unconfirmed.
func (s *Service) refreshOrders(ctx context.Context, clusterUID string) error {
	view := s.store.View()
	if c, _ := view.Cluster(clusterUID); !c.Recovery.Outdated {
		return nil
	}
	for _, uid := range view.JobsOf(clusterUID) {
		_, err := s.store.Write(ctx, store.Audit{Who: "restore", Verb: "job.refresh", Object: uid}, func(t *store.Txn) error {
			j, _ := t.Job(uid)
			t.About(object(j.Tenant, j.Name))
			_, err := s.refreshOrder(t, j)
			return err
		})
		if err != nil {
			return fmt.Errorf("refresh the order of job %s: %w", uid, err)
		}
	}
	return nil
}

// settleOrder adds to the facts about an order of the hub what the hub has of its job, and does what follows.
func (s *Service) settleOrder(t *store.Txn, row store.FeedRow, facts recovery.Order) {
	j, known := t.Job(row.UID)
	a, _ := t.Assignment(row.UID)
	facts.Job, facts.InMove, facts.Namesakes = knownJob(t, row), slices.Contains(moveEnds(j), row.ClusterUID), len(j.Namesakes) > 0
	facts.Closed = !t.MayHave(row)
	facts.Inherits = facts.Inherits || known && command.MovesTo(j, row.ClusterUID) && command.IsRemoved(holderOf(t, j))
	if known && !facts.Closed {
		t.About(object(j.Tenant, j.Name))
	}
	step := recovery.JudgeOrder(facts)
	t.Note(fmt.Sprintf("%s: %s in %s, term %d", step, object(j.Tenant, j.Name), clusterName(t, row.ClusterUID), row.Term))
	switch step {
	case recovery.Forget:
		t.DropOrder(row.ClusterUID, row.UID)
		abandonMoves(t, &j, a)
		s.drop(t, j)
	case recovery.Hold:
		t.DropOrder(row.ClusterUID, row.UID)
		withoutCluster(t, j, a, a.ClusterUID)
	case recovery.Withdraw:
		t.DropOrder(row.ClusterUID, row.UID)
		if known {
			withoutCluster(t, j, a, row.ClusterUID)
		}
	case recovery.Stop:
		stopCopy(t, row, flink.DeleteCancel)
	default:
		if j.Moving() {
			j.Move = new(j.Move.Resumed(t.Now()))
			if restart := history.OpenIn(j.History).Restart; j.AwaitsTarget() && restart.From != "" {
				j.History = history.Close(j.History, restart, flink.IntentNotKnown, t.Now())
			}
			t.PutJob(j)
		}
	}
}

// moveEnds are the clusters that have a part in a job's move or check.
func moveEnds(j store.Job) (clusterUIDs []string) {
	for _, m := range []*move.Move{j.Move, j.Trial} {
		if m != nil && !m.Over() {
			clusterUIDs = append(clusterUIDs, m.From, m.To)
		}
	}
	return clusterUIDs
}

// passName adopts the orders that waited for the name of a job that is gone.
func (s *Service) passName(t *store.Txn, gone store.Job) {
	for _, n := range gone.Namesakes {
		if row, ok := queued(t, n); ok {
			order, signed := s.verified(row)
			s.takeOffer(t, row, order, recovery.Offer{Signed: signed})
		}
	}
}

// queued is the order of a namesake that still waits for its name.
func queued(r reader, n store.Namesake) (store.FeedRow, bool) {
	row, told := r.Order(n.ClusterUID, n.UID)
	c, _ := r.Cluster(n.ClusterUID)
	return row, told && !row.Deleted && !command.IsRemoved(c)
}
