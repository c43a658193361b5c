package command

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Stage is what decides which commands a job takes. Its value completes the sentence "the job …".
type Stage string

// The stages. A job has the first that fits.
const (
	Unclear       Stage = "is unclear since the hub was restored"
	AwaitsRestore Stage = "waits for a cluster to confirm its jobs after a restore"
	Deleting      Stage = "is being deleted"
	AwaitsTarget  Stage = "is failing over"
	Stranded      Stage = "was moving when its cluster was removed"
	Moving        Stage = "is already moving"
	HolderRemoved Stage = "is in a cluster that was removed"
	TakenOver     Stage = "was fenced by a failover that the hub does not know"
	Steady        Stage = "is in its cluster"
)

// Clusters is a view, or a write under way.
type Clusters interface {
	Assignment(jobUID string) (flink.Assignment, bool)
	Cluster(uid string) (store.Cluster, bool)
	Clusters() []store.Cluster
}

// StageOf takes the last report of the job's cluster. Without it, a job that was taken over is Steady.
func StageOf(r Clusters, j store.Job, report store.StatusRow) Stage {
	a, _ := r.Assignment(j.UID)
	holder, known := r.Cluster(a.ClusterUID)
	_, isAwaited := Awaited(r, j, "")
	switch isRemoved := known && IsRemoved(holder); {
	case j.Unclear != "":
		return Unclear
	case isAwaited:
		return AwaitsRestore
	case j.Deleting:
		return Deleting
	case j.AwaitsTarget():
		return AwaitsTarget
	case j.Moving() && isRemoved:
		return Stranded
	case j.Moving():
		return Moving
	case isRemoved:
		return HolderRemoved
	case move.IsFenced(report.Status) && viewAtHolder(j, a, report).WasTakenOver():
		return TakenOver
	}
	return Steady
}

func viewAtHolder(j store.Job, holder flink.Assignment, report store.StatusRow) move.World {
	job := move.Job{Job: j.Job, Holder: holder, Move: j.Move, Earlier: j.Moves}
	return move.World{Job: job, Clusters: map[string]move.Cluster{holder.ClusterUID: {Report: report.Report()}}}
}

// HolderHas reports whether the job's own cluster has a term of it with some end. report is the last one of that cluster.
func HolderHas(r Clusters, j store.Job, report store.StatusRow, end move.TermEnd) bool {
	a, _ := r.Assignment(j.UID)
	return viewAtHolder(j, a, report).Unread("").Has(a.ClusterUID, end)
}

// MovesTo reports whether a cluster is the target of a job's move or failover that is under way.
func MovesTo(j store.Job, clusterUID string) bool { return j.Moving() && j.Move.To == clusterUID }

// IsRemoved reports whether a cluster will never answer again.
func IsRemoved(c store.Cluster) bool { return c.State == store.ClusterRemoved || c.Banned }

// Awaited reports whether a restored hub waits for a cluster that a change of a job concerns. to gets an order too; empty: none.
// The cluster's name is empty if an answer about the job may not have it.
func Awaited(r Clusters, j store.Job, to string) (name string, waits bool) {
	a, _ := r.Assignment(j.UID)
	concerned := []string{a.ClusterUID, to}
	if j.Moving() {
		concerned = append(concerned, j.Move.From, j.Move.To)
	}
	if c, ok := FirstAwaited(r, concerned...); ok {
		return c.Name, true
	}
	if holder, _ := r.Cluster(a.ClusterUID); IsRemoved(holder) { // it does not say whether the job has left since the backup
		return AwaitedAnywhere(r.Clusters(), j.Job)
	}
	return "", false
}

// AwaitedAnywhere is Awaited for a job that may be in any cluster that serves its tenant, and with spec.placement in any at all.
func AwaitedAnywhere(all []store.Cluster, j flink.Job) (name string, waits bool) {
	for _, c := range all {
		switch {
		case !c.Awaited():
		case MayName(all, c, j.Tenant):
			return c.Name, true
		case j.Spec.Placed() || c.Serves(j.Tenant):
			waits = true
		}
	}
	return "", waits
}

// MayName reports whether the hub may bring up a cluster in an answer about a tenant's job: it is the tenant's own, or it is open and
// the tenant has none.
func MayName(all []store.Cluster, c store.Cluster, tenant string) bool {
	return c.OwnedBy(tenant) || c.Open() && !slices.ContainsFunc(all, func(o store.Cluster) bool { return o.OwnedBy(tenant) && !IsRemoved(o) })
}

// FirstAwaited is the first of some clusters that a restored hub waits for.
func FirstAwaited(r Clusters, uids ...string) (store.Cluster, bool) {
	for _, uid := range uids {
		if c, _ := r.Cluster(uid); c.Awaited() {
			return c, true
		}
	}
	return store.Cluster{}, false
}
