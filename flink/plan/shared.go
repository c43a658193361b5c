package plan

import "fmt"

// sharing says with how many jobs a run shares its Flink; empty: it has one to itself.
func (p *facts) sharing(c *RunRecord) string {
	s := p.look(c).Shared
	if s == nil {
		return ""
	}
	var with string
	switch n := len(s.Jobs); {
	case n == 0 && s.Apart == "":
		return sharesAlone
	case n == 0:
		return fmt.Sprintf(sharesNone, c.Spec.ShareWith, s.Apart)
	case n == 1:
		with = sharesWith + "job " + s.Jobs[0]
	default:
		with = sharesWith + fmt.Sprintf("%d other jobs", n)
	}
	if s.Apart != "" {
		with += fmt.Sprintf(sharesApart, c.Spec.ShareWith, s.Apart)
	}
	return with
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
