package jobs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// changeable refuses a change of a job that is unclear, or that concerns a cluster which the hub waits for. Its order would be newer
// than any that the hub lost, and overrule them. to is the cluster that gets the order; empty: the job's own.
func changeable(r clusterReader, j store.Job, to string) error {
	if j.Unclear != "" {
		return recovery.Refusal(unclearJob(r, j).Message())
	}
	return awaiting(command.Awaited(r, j, to))
}

// awaiting is the refusal for what command.Awaited returns.
func awaiting(cluster string, waits bool) error {
	switch {
	case !waits:
		return nil
	case cluster == "":
		return recovery.Refusal(othersAwaited)
	}
	return recovery.Refusal(recovery.Awaited(cluster))
}

// RestoreFacts is Blocked as data; nil: the job can be changed.
func RestoreFacts(view *store.View, j store.Job) *report.Restore {
	if j.Unclear != "" {
		u := unclearJob(view, j)
		why := u.Why()
		if u.Awaited != "" {
			why += ". It may run in cluster " + u.Awaited + ", which has not reconnected yet"
		}
		return &report.Restore{Unclear: string(u.Reason), Missing: u.Reason == recovery.Missing, Why: why, Remedies: u.Remedies()}
	}
	cluster, waits := command.Awaited(view, j, "")
	switch {
	case !waits:
		return nil
	case cluster == "":
		return &report.Restore{Why: othersAwaited}
	}
	return &report.Restore{Why: recovery.WaitsFor(cluster), Remedies: []flink.Remedy{{Kind: flink.RemedySkipCluster, Target: cluster}}}
}

// notAwaited refuses a change of a cluster that the hub waits for.
func notAwaited(c store.Cluster) error {
	if c.Awaited() {
		return recovery.Refusal(recovery.Awaited(c.Name))
	}
	return nil
}

// applicable is changeable for a spec that is applied; have is zero for a new job. A cluster that the hub waits for may have a job
// with that name, which would then run twice.
func applicable(r clusterReader, have store.Job, want flink.Job) error {
	if have.UID != "" {
		return changeable(r, have, "")
	}
	if named, _ := seenBy(r, want.Tenant).ClusterByName(want.Spec.Cluster); named.Awaited() {
		return notAwaited(named)
	}
	return awaiting(command.AwaitedAnywhere(r.Clusters(), want))
}

// othersAwaited stands for a cluster that is not the tenant's by the backup. It may have become so since.
const othersAwaited = "The hub was restored or has lost commits, and not all clusters have confirmed their jobs yet; an admin of the hub sees them in `waterwheel recover`"

// Blocked says why a job cannot be changed after a restore, and what to do; empty: it can.
func (s *Service) Blocked(view *store.View, j store.Job) string {
	if err := changeable(view, j, ""); err != nil {
		return err.Error()
	}
	return ""
}

// unclearJob describes a job that has a reason in Unclear.
func unclearJob(r clusterReader, j store.Job) recovery.Unclear {
	return describeUnclear(r, r.Clusters(), j)
}

func describeUnclear(r clusterReader, clusters []store.Cluster, j store.Job) recovery.Unclear {
	a, _ := r.Assignment(j.UID)
	holder, _ := r.Cluster(a.ClusterUID)
	u := recovery.Unclear{Tenant: j.Tenant, Name: j.Name, UID: j.UID, Cluster: holder.Name, IsClusterRemoved: command.IsRemoved(holder), Reason: j.Unclear}
	for _, c := range clusters {
		_, has := c.Recovery.Unverified[j.UID]
		if has = has && !command.IsRemoved(c); (has || c.Awaited()) && !command.MayName(clusters, c, j.Tenant) {
			u.Obstacle = cmp.Or(u.Obstacle, othersAwaited)
			continue
		}
		if c.Awaited() {
			u.Obstacle, u.Awaited = recovery.MayRunIn(c.Name), c.Name
			break
		}
		if has {
			u.Obstacle = fmt.Sprintf("It may run in cluster %s, under an order that the hub cannot verify: see `waterwheel recover`", c.Name)
		}
	}
	return u
}

// Unclear lists the jobs that a person has to settle.
func (s *Service) Unclear() (all []recovery.Unclear) {
	view := s.store.View()
	clusters := view.Clusters()
	for _, tenant := range view.Tenants() {
		for _, j := range view.Jobs(tenant.Name, "", 0) {
			if j.Unclear != "" {
				all = append(all, describeUnclear(&view, clusters, j))
			}
			for _, n := range j.Namesakes {
				if _, ok := queued(&view, n); ok {
					c, _ := view.Cluster(n.ClusterUID)
					all = append(all, recovery.Unclear{Tenant: j.Tenant, Name: j.Name, UID: n.UID, Cluster: c.Name, Reason: recovery.NameTaken})
				}
			}
		}
	}
	for _, c := range slices.DeleteFunc(clusters, command.IsRemoved) {
		for _, uid := range slices.Sorted(maps.Keys(c.Recovery.Unverified)) {
			j, _ := view.Job(uid)
			all = append(all, recovery.Unclear{Tenant: j.Tenant, Name: j.Name, UID: uid, Cluster: c.Name, Reason: recovery.Unverified})
		}
	}
	return all
}

func flagUnverified(t *store.Txn, row store.FeedRow) {
	c, _ := t.Cluster(row.ClusterUID)
	if _, has := c.Recovery.Unverified[row.UID]; has || len(c.Recovery.Unverified) >= maxUnverified {
		return
	}
	flagged := map[string]int32{row.UID: row.Term}
	maps.Copy(flagged, c.Recovery.Unverified)
	c.Recovery.Unverified = flagged
	t.PutCluster(c)
}

// unflag forgets an unverified order, because the cluster gets a newer one.
func unflag(t *store.Txn, clusterUID, uid string) {
	c, _ := t.Cluster(clusterUID)
	if _, has := c.Recovery.Unverified[uid]; has {
		c.Recovery.Unverified = maps.Clone(c.Recovery.Unverified)
		delete(c.Recovery.Unverified, uid)
		t.PutCluster(c)
	}
}

func notUnclear(name string) error {
	return recovery.Refusal(fmt.Sprintf("job %s is not one to settle in this way: `waterwheel recover` lists the unclear jobs, with the commands for each", name))
}

// AcceptUnclear sends an unclear job to its cluster as the hub has it. It says what happens next.
func (s *Service) AcceptUnclear(ctx context.Context, who, tenant, name string) (string, error) {
	var next string // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "job.recover-accept", Object: object(tenant, name)}, func(t *store.Txn) error {
		j, _ := t.JobByName(tenant, name)
		if j.Unclear == "" {
			return notUnclear(name)
		}
		u := unclearJob(t, j)
		if u.Obstacle != "" {
			return recovery.Refusal(fmt.Sprintf("job %s cannot be accepted yet. %s", name, u.Obstacle))
		}
		next = "it continues in " + u.Cluster
		if j.Unclear == recovery.Missing {
			a, _ := t.Assignment(j.UID)
			j.LastTerm = max(j.LastTerm, move.LastTermAfterLoss(a, t.Now()))
			if !u.IsClusterRemoved {
				accepted := s.world(t, j, t.Now()).Accepted()
				j.Job, j.LastTerm, a = accepted.Job, accepted.LastTerm, accepted.Holder
				t.PutAssignment(a)
			}
			j.MayHaveRun = a.Term // so it never starts empty, or from a snapshot that is long outdated
			next = fmt.Sprintf("cluster %s gets it again, and waits until you name the state to start from: see `waterwheel why %s`", u.Cluster, name)
		}
		if u.IsClusterRemoved {
			next = fmt.Sprintf("its cluster was removed, so it continues only by a failover: see `waterwheel why %s`", name)
		}
		t.Note(string(j.Unclear))
		j.Unclear, j.UpdatedAt = "", t.Now()
		_, err := s.rewrite(t, j)
		return err
	})
	if err != nil {
		return "", fmt.Errorf("accept job %s: %w", object(tenant, name), err)
	}
	return next, nil
}

// DiscardUnclear forgets an unclear job, and has its cluster delete what it has of it. id is the job's name, or the uid of an order that is
// no job of the hub. It says what happens next.
func (s *Service) DiscardUnclear(ctx context.Context, who, tenant, id string) (string, error) {
	var next string // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "job.recover-discard", Object: object(tenant, id)}, func(t *store.Txn) error {
		if j, _ := t.JobByName(tenant, id); j.Unclear != "" {
			t.Note(string(j.Unclear) + s.lastSnapshot(j.UID))
			next = "the hub has forgotten it" + s.lastSnapshot(j.UID)
			holder := holderOf(t, j)
			row, told := t.Order(holder.UID, j.UID)
			s.drop(t, j)
			if told && !command.IsRemoved(holder) {
				putTombstone(t, row, flink.DeleteCancel)
			}
			return nil
		}
		for _, c := range slices.DeleteFunc(t.Clusters(), command.IsRemoved) {
			if s.discardOrder(t, c, id) {
				next = "cluster " + c.Name + " deletes it"
			}
		}
		if next == "" {
			return notUnclear(id)
		}
		t.About(id) // the order may be of any tenant
		t.Note(next)
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("discard job %s: %w", id, err)
	}
	return next, nil
}

// discardOrder gives a tombstone to a cluster that has an unverified or a queued order with a uid, and reports whether it has one.
func (s *Service) discardOrder(t *store.Txn, c store.Cluster, uid string) bool {
	if term, has := c.Recovery.Unverified[uid]; has {
		unflag(t, c.UID, uid)
		stopCopy(t, store.FeedRow{ClusterUID: c.UID, UID: uid, Term: term}, flink.DeleteSavepoint)
		return true
	}
	row, ok := queued(t, store.Namesake{ClusterUID: c.UID, UID: uid})
	if _, known := t.Job(uid); !ok || known {
		return false
	}
	order, _ := s.verified(row)
	putTombstone(t, row, command.UsualPolicy(order.Spec))
	return true
}

// SkipCluster has changes no longer wait for a cluster. If it returns, it still offers its orders.
func (s *Service) SkipCluster(ctx context.Context, who, clusterUID string) error {
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "cluster.recover-skip", Object: "cluster/" + clusterUID}, func(t *store.Txn) error {
		if c, _ := t.Cluster(clusterUID); c.Awaited() {
			c.Recovery.Skipped = true
			t.PutCluster(c)
		}
		return nil
	})
	return err
}
