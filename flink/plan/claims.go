package plan

import "github.com/waterwheel-io/waterwheel/flink"

// claimsAtStart is why the start of a run asks for its claims. A version that has run does not ask, so it never waits for the hub.
func (p *facts) claimsAtStart(r *RunRecord) flink.ClaimOccasion {
	hasRunHere := p.m.Sources.Claims != nil || p.m.Previous != nil || len(p.m.Settled) > 0 || p.m.Snapshot.Run.UID == r.Run.UID
	switch {
	case r.Good || r.Sources.Claims != nil || p.differs(r):
		return ""
	case hasRunHere || p.arrived():
		return flink.ClaimAtStart
	}
	return flink.ClaimAtFirstStart
}

// claimsAtCheck is why the check of a program asks for its claims.
func (p *pass) claimsAtCheck(program flink.Program) flink.ClaimOccasion {
	switch {
	case !program.Edit:
		return ""
	case p.trial != nil || p.order.Annotations[flink.CheckAnnotation] != "":
		return flink.ClaimAtTrial
	}
	return flink.ClaimAtEdit
}

// noteClaims adds those of the current run to the job's. The earlier ones stay, since a rollback needs them.
func (p *ledger) noteClaims(c *RunRecord) {
	if c.Phase == PhaseSubmitted || c.Phase == PhaseProven {
		p.m.Sources.Claims = p.m.Sources.Claims.With(c.Sources.Claims)
	}
}

// releaseClaims gives up all that a run which has settled does not use.
func (p *ledger) releaseClaims(c *RunRecord) {
	if c.Sources.Claims != nil {
		p.m.Sources.Claims = c.Sources.Claims.After(p.m.Sources.Claims)
	}
}

// claims are the job's, with those that were granted to runs which have not started yet.
func (p *facts) claims() *flink.Claims {
	all := p.m.Sources.Claims
	for _, r := range []*RunRecord{p.m.Current, p.m.Next} {
		if r != nil && r.End == nil {
			all = all.With(r.Sources.Claims)
		}
	}
	return all
}
