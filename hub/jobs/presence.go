package jobs

import (
	"cmp"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// Presence is what previews need to know of a cluster's agent.
type Presence struct {
	Disconnected            bool
	FlinkVersions           []string
	MemoryTotal, MemoryUsed int64
	Policy                  *policy.Owner // nil: not known
}

func (s *Service) presence(clusterUID string) Presence {
	if s.Presence == nil {
		return Presence{}
	}
	return s.Presence(clusterUID)
}

// clusterNow is a cluster for a preview.
func (s *Service) clusterNow(c store.Cluster) preview.Cluster {
	p := s.presence(c.UID)
	now := preview.Cluster{Name: c.Name, FlinkVersions: p.FlinkVersions, MemoryTotal: p.MemoryTotal, MemoryUsed: p.MemoryUsed}
	now.IsHost = p.Policy != nil && !p.Policy.Kubernetes
	switch {
	case command.IsRemoved(c):
		now.Absence = preview.Removed
	case c.State == store.ClusterInvited:
		now.Absence = preview.NotJoined
	case p.Disconnected:
		now.Absence = preview.Disconnected
	}
	return now
}

// jobNow is a job for a preview.
func (s *Service) jobNow(t *store.Txn, j store.Job, heard flink.Status) *preview.Job {
	holder := holderOf(t, j)
	unreported := heard.RecordedGeneration == 0 && holder.State != store.ClusterInvited
	mayHaveRun := unreported || heard.Run > 0 || !heard.Snapshot.IsZero()
	asked := s.RequestsOf(t, j)
	j.History = asked.Job.History
	if s.WithShared != nil {
		heard = s.WithShared(j, heard)
	}
	return &preview.Job{
		Job: s.store.Reported(j, holder.UID).Job, Status: heard, MayHaveRun: mayHaveRun, MayHaveState: mayHaveRun && mayHaveState(heard),
		Requests: asked, Now: time.Now(),
	}
}

// tenantReader is a view, or a write under way.
type tenantReader interface{ Tenants() []store.Tenant }

// namedPath is a snapshot that a run is to start from, and the field that names it. The zero value is none.
type namedPath struct{ field, path string }

// forbidden is why the owner of a cluster allows no new run of a tenant's spec; empty: it is allowed, or the policy is not known.
func (s *Service) forbidden(r tenantReader, clusterUID, tenant string, spec flink.Spec, from namedPath) string {
	owner := s.presence(clusterUID).Policy
	if owner == nil {
		return ""
	}
	judge := func(o policy.Owner) string {
		seen := flink.Observed{Policy: o.For(tenant)}
		return cmp.Or(seen.ForbidsSpec(spec), seen.ForbidsPath(from.field, from.path))
	}
	if judge(*owner) == "" {
		return ""
	}
	var others []string // the reason quotes the owner's list
	for _, t := range r.Tenants() {
		if t.Name != tenant {
			others = append(others, t.Name)
		}
	}
	return judge(owner.Hiding(others))
}

// Obstacles say of a job that was just changed why its cluster will not follow now.
func (s *Service) Obstacles(j store.Job) (notes []string) {
	view := s.store.View()
	a, _ := view.Assignment(j.UID)
	c, _ := view.Cluster(a.ClusterUID)
	switch now, stage := s.clusterNow(c), command.StageOf(view, j, store.StatusRow{}); {
	case stage == command.Moving && now.Absence == preview.Disconnected && j.Move.From == c.UID && !j.Move.Canceled:
		return []string{preview.MoveDelay(c.Name)}
	case command.Admit(stage, command.CancelMove) != command.Refused:
		return nil
	case now.Absence == preview.Disconnected:
		notes = append(notes, now.Delay())
	}
	notes = append(notes, s.secretNotes(j)...)
	if why := s.forbidden(&view, c.UID, j.Tenant, j.Spec, namedPath{}); why != "" && j.Spec.State != flink.StateSuspended {
		notes = append(notes, fmt.Sprintf("Cluster %s starts no run of this spec: %s.", c.Name, why))
	}
	return notes
}
