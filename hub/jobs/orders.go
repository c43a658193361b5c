package jobs

import (
	"fmt"
	"maps"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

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
	keepsHistories, isKnown := s.offers(a.ClusterUID, j.UID, feed.Histories)
	if !isKnown && history.IsSpent(j.History, j.Spec.StateChange) { // the order has no history to say so
		j.Spec.StateChange = flink.StateChange{}
	}
	saved, _ := t.Job(j.UID)
	cluster, _ := t.Cluster(a.ClusterUID)
	order := flink.OrderFor(t.JobIn(cluster, store.Job{Job: j, SecretsChosen: saved.SecretsChosen}), a)
	if tenant, _ := t.Tenant(j.Tenant); !j.Deleting {
		order.TenantRules = tenant.HealingRules
	}
	if keepsHistories && isKnown && !j.Deleting {
		order.History = history.ForOrder(j.History)
	}
	s.annotateFailover(t, a.ClusterUID, &order, j.Spec.Failover)
	s.annotatePriority(t, a.ClusterUID, &order, j.Spec.Priority)
	s.annotateMinCPU(t, a.ClusterUID, &order, j.Spec)
	s.annotateVersion(t, a.ClusterUID, &order)
	s.fillKeep(t, a.ClusterUID, &order, saved.DefaultKeep)
	s.annotateIndependent(t, a.ClusterUID, &order, saved.DefaultIndependent)
	if err := s.annotatePins(t, &order); err != nil {
		return err
	}
	order = withSealed(t, a.ClusterUID, order)
	body, err := s.encodeFor(a.ClusterUID, &order, j.Fallback.Resume)
	if err != nil {
		return fmt.Errorf("encode the order: %w", err)
	}
	t.PutOrder(store.FeedRow{
		ClusterUID: a.ClusterUID, UID: j.UID, Generation: order.Generation, Term: order.Term,
		Deleted: order.Deleted, Policy: order.Policy, Body: body, Schema: OrderSchema, MayHaveRun: saved.MayHaveRun == a.Term,
	})
	return nil
}

// annotate adds an annotation that an order does not have yet. The job's own map stays as it is.
func annotate(o *flink.Order, key, value string) {
	annotations := map[string]string{key: value}
	maps.Copy(annotations, o.Annotations)
	o.Annotations = annotations
}

func clusterName(t *store.Txn, uid string) string {
	c, _ := t.Cluster(uid)
	return c.Name
}
