package plan

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

// refuseForbidden refuses an edit that the cluster's owner does not allow, before the current run is stopped for it.
func refuseForbidden(p *pass, _ *RunRecord) *Plan {
	why := p.seen.ForbidsSpec(p.order.Spec)
	if why == "" {
		return nil
	}
	p.refuse(nil, string(flink.RefusedPlace), ownWords("%s", why))
	return again
}

// denyForbidden keeps a run from getting a JobManager if the cluster's owner does not allow its spec. Each new run passes here.
func denyForbidden(p *pass, r *RunRecord) *Plan {
	if p.look(r).JobManager.Exists() {
		return nil
	}
	why := p.seen.ForbidsSpec(r.Spec)
	if why == "" {
		return nil
	}
	p.deny(r, flink.RefusedPlace, why)
	return obeyRefusal(p, r)
}

// forbidsArrival is why the cluster's owner does not allow a job to come from another cluster; empty: it may come.
func (p *facts) forbidsArrival(r *flink.Request) string {
	return cmp.Or(p.seen.ForbidsSpec(p.order.Spec),
		p.seen.ForbidsPath("the job's snapshot", r.Target), p.seen.ForbidsPath("the job's directory", r.Below))
}

// forbidsNamed reports whether the cluster's owner does not allow the snapshot that a restart names.
func (p *facts) forbidsNamed() bool { return p.seen.ForbidsPath("", p.namedPath()) != "" }
