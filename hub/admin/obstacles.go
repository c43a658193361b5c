package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// maxObstacles bounds a list of them, and one of secrets to set again.
const maxObstacles = 100

// supplies says why clusters could not take a job over for lack of a secret or a jar. That is known without a check.
type supplies struct {
	view    *store.View
	job     store.Job // as reported
	holder  string
	lostJar string
}

func (s *service) suppliesOf(view *store.View, job store.Job) supplies {
	if len(job.Spec.SecretVersions)+len(job.Spec.Uploads()) == 0 || s.cfg.Jobs == nil {
		return supplies{}
	}
	a, _ := view.Assignment(job.UID)
	job = s.cfg.Store.Reported(job, a.ClusterUID)

	return supplies{view, job, a.ClusterUID, s.cfg.Jobs.LostJar(job)}
}

func (p supplies) lackIn(c store.Cluster) string {
	switch {
	case p.view == nil:
		return ""
	case p.lostJar != "":
		return fmt.Sprintf("the hub no longer has the jar %s, and no state storage is known to have it: apply the job's manifest again", p.lostJar)
	}

	return p.view.CannotOpen(c, p.job.Tenant, p.view.NeededIn(c, p.job)...)
}

// clusters are those that may take the job, and that its tenant may see.
func (p supplies) clusters() []store.Cluster {
	if p.view == nil {
		return nil
	}

	return slices.DeleteFunc(p.view.Clusters(), func(c store.Cluster) bool {
		mayTakeIt := c.OwnedBy(p.job.Tenant) || c.Open() && !p.view.SeveralTenants()
		return c.State != store.ClusterJoined || c.Banned || !mayTakeIt
	})
}

// failoverObstacles lists the jobs of a tenant that some other cluster could not take over. onlyAll: those that none could.
func (s *service) failoverObstacles(ctx context.Context, view *store.View, tenant string, onlyAll bool) (all []*adminv1.FailoverObstacle) {
	jobs := view.Supplied(tenant)
	if len(jobs) == 0 || s.cfg.Jobs == nil {
		return nil
	}
	clusters := s.cfg.Jobs.SealingClusters(view, tenant, mayUseOpenClusters(ctx) || !view.SeveralTenants())
	for _, j := range jobs {
		p := s.suppliesOf(view, j)
		o := adminv1.FailoverObstacle_builder{Tenant: tenant, Job: j.Name, Message: p.lackIn(store.Cluster{})}
		for _, c := range clusters {
			switch why := p.lackIn(c); {
			case c.UID == p.holder, c.State != store.ClusterJoined:
			case why == "":
				o.HasOtherTarget = true
			default:
				o.Clusters, o.Message = append(o.Clusters, c.Name), why
			}
		}
		isHindered := len(o.Clusters) > 0 && (!onlyAll || !o.HasOtherTarget) || p.lostJar != ""
		if isHindered && !j.Deleting && len(all) < maxObstacles {
			all = append(all, o.Build())
		}
	}

	return all
}

// secretsToSetAgain are those of which a restored hub has only what agents returned: a value that opens in their own clusters.
func (s *service) secretsToSetAgain(view *store.View) (all []*adminv1.SecretToSet) {
	for _, tenant := range view.Tenants() {
		clusters := s.cfg.Jobs.SealingClusters(view, tenant.Name, true)
		for _, secret := range view.Secrets(tenant.Name) {
			p := adminv1.SecretToSet_builder{Tenant: tenant.Name, Name: secret.Name}
			for _, c := range clusters {
				if c.SealingKey.ID != "" && !secret.Newest().OpensIn(c) {
					p.CannotOpen = append(p.CannotOpen, c.Name)
				}
			}
			if len(p.CannotOpen) > 0 && len(all) < maxObstacles {
				all = append(all, p.Build())
			}
		}
	}

	return all
}
