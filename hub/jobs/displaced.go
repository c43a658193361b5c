package jobs

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// clusterReader is a view, or a write under way.
type clusterReader interface {
	Assignment(uid string) (flink.Assignment, bool)
	Cluster(uid string) (store.Cluster, bool)
	ClusterByName(name string) (store.Cluster, bool)
	Clusters() []store.Cluster
	Successor(removed store.Cluster, tenant string) (store.Cluster, bool)
}

// displaced says why a job does not go to the cluster that a spec names; empty: nothing stands against that, or it is an error.
// Manifests still name a cluster after its drain or failover, and their other fields have to apply.
func (s *Service) displaced(r clusterReader, have store.Job, want flink.Spec) string {
	a, exists := r.Assignment(have.UID)
	if !exists || want.Cluster == "" || !want.Placement.IsZero() {
		return ""
	}
	holder, _ := r.Cluster(a.ClusterUID)
	if next, ok := r.Successor(holder, have.Tenant); ok {
		holder = next
	}
	if holder.Name == want.Cluster || holder.State != store.ClusterJoined || holder.Banned {
		return ""
	}
	r = seenBy(r, have.Tenant)
	named, ok := r.ClusterByName(want.Cluster)
	if ok && command.MovesTo(have, named.UID) {
		return ""
	}
	why := s.unavailable(r, want.Cluster)
	if why == "" {
		return ""
	}
	return fmt.Sprintf("The job stays in %s, because cluster %s %s. All other fields apply. When %[2]s takes jobs again, the next apply moves the job there.",
		holder.Name, want.Cluster, why)
}

// unavailable says that a cluster is cordoned or lost; empty: it is neither.
func (s *Service) unavailable(r clusterReader, name string) string {
	switch c, ok := r.ClusterByName(name); {
	case !ok, c.State == store.ClusterInvited:
		for _, old := range r.Clusters() {
			if old.Name == name && old.State == store.ClusterRemoved {
				return "was removed"
			}
		}
	case c.Banned:
		return "is banned"
	case c.Cordoned:
		return "is cordoned"
	case s.Away != nil && s.Away(c.UID):
		return "is not connected"
	}
	return ""
}

// Notes say of a job that Apply returned for a spec that it moves, or why it does not.
func (s *Service) Notes(j store.Job, want flink.Spec) []string {
	view := s.store.View()
	if m := j.Move; command.Takes(view, j, command.CancelMove) && m.Phase != move.Returning && !m.Replaces() {
		from, _ := view.Cluster(m.From)
		to, _ := view.Cluster(m.To)
		return []string{fmt.Sprintf("The job moves from %s to %s.", from.Name, to.Name)}
	}
	if why := s.displaced(&view, j, want); why != "" {
		return []string{why}
	}
	if a, _ := view.Assignment(j.UID); a.Why == neverJoined && a.Since.Equal(j.UpdatedAt) {
		to, _ := view.Cluster(a.ClusterUID)
		return []string{fmt.Sprintf("The job is now in %s: %s.", to.Name, neverJoined)}
	}
	return nil
}

const neverJoined = "its first cluster never joined"
