package plan

import "github.com/waterwheel-io/waterwheel/flink/internal/explain"

// sharing says with how many jobs a run shares its Flink; empty: it has one to itself.
func (p *facts) sharing(c *RunRecord) string {
	return explain.Sharing(p.look(c).Shared, c.Spec.ShareWith)
}

// hasCompany reports whether other jobs run in the Flink of a run.
func (p *facts) hasCompany(c *RunRecord) bool {
	s := p.look(c).Shared
	return s != nil && len(s.Jobs) > 0
}

// storedAfar reports whether the agent cannot read the state of a run itself, as in Kubernetes. There a run that shares its
// Flink has no high availability.
func (m Memory) storedAfar(c *RunRecord) bool {
	sharesInKubernetes := c.Spec.ShareWith != "" && m.Place != ""
	return c.HA || sharesInKubernetes || c.End != nil && c.End.Remote
}
