package plan

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Resume is how far a job has come with the versions in the fallback of one order. Until one of them runs, the planner sees that
// version in place of the order's spec. Afterwards the spec is an edit like any other, or stays refused.
type Resume struct {
	Term, Generation, Restart int32  // of the order
	Request                   string `json:",omitzero"` // to stand by; each one begins with the first version
	Failover                  bool   `json:",omitzero"` // the job runs nowhere else
	Failed                    int    `json:",omitzero"` // versions that could not start
	Outdated                  bool   `json:",omitzero"` // the spec may have settled since the order named a last good version
	Done                      bool   `json:",omitzero"`
}

// of is the progress with an order: none, if r is about another one.
func (r Resume) of(o flink.Order) Resume {
	switch {
	case o.Fallback == (flink.Fallback{}):
		return Resume{}
	case r.Term != o.Term || r.Generation != o.Generation || r.Restart != o.Restart:
		return Resume{Term: o.Term, Generation: o.Generation, Restart: o.Restart}
	}
	return r
}

// candidates are the versions that are still to be tried, the next one first.
func (r Resume) candidates(o flink.Order) []flink.Version {
	if r.Done {
		return nil
	}
	f := o.Fallback
	var all []flink.Version
	if f.Running != nil {
		all = append(all, *f.Running)
	}
	// A move can be called off. A failover cannot, and the lost cluster may have changed versions unseen.
	if f.Running == nil || !f.IsRefused() && (r.Failover || r.Request == "") {
		all = append(all, flink.Version{Generation: o.Generation, Spec: o.Spec})
	}
	mayReturn := r.Failover && f.Good != nil && f.Good.Generation != all[0].Generation && o.Spec.ReturnsWhenFailing()
	if mayReturn && (all[0].Spec.Stateful() || !f.Good.Spec.Stateful() || !history.ArrivesWithoutHead(o)) {
		all = append(all, *f.Good, all[0]) // only the first may be able to read its state, and what kept it from starting may pass
	}
	return all[min(max(r.Failed, 0), len(all)-1):]
}

// inForce is an order with the version that is to start now.
func (r Resume) inForce(o flink.Order) flink.Order {
	if o.Fallback == (flink.Fallback{}) {
		return o
	}
	if all := r.of(o).candidates(o); len(all) > 0 {
		o.Generation, o.Spec = all[0].Generation, all[0].At(o.Spec)
	}
	if good := o.Fallback.Good; good != nil && good.Generation == o.Generation {
		o.Spec = o.Spec.WithoutConsent()
	}
	return o
}

// decideWithFallback decides for the first version of the order that can start.
func (p *pass) decideWithFallback() *Plan {
	own := p.order
	p.followFallback()
	if p.m.Resume == (Resume{}) || own.Deleted {
		return p.decide()
	}
	p.resumed(own)
	for {
		p.putInForce(own)
		pl := p.decide()
		if !p.resumed(own) && !p.skipFailed(own, pl) {
			pl.Status.RecordedGeneration = own.Generation
			return pl
		}
	}
}

// followFallback takes from the order what this agent does not know itself.
func (p *ledger) followFallback() {
	r := p.m.Resume.of(p.order)
	if r != p.m.Resume && r != (Resume{}) {
		r.Done = p.refused() // by this agent, which knows what runs instead
		r.Outdated = p.mayHaveSettled()
	}
	if q := p.toStandBy(); q != nil && r != (Resume{}) && q.ID != r.Request {
		r.Request, r.Failover, r.Failed = q.ID, q.Below != "", 0
	}
	p.m.Resume = r
	if good, s := p.order.Fallback.Good, p.m.Stable; good != nil && !r.Outdated && (s == nil || s.Generation < good.Generation) {
		v := Version{Wanted{Generation: good.Generation, Restart: p.order.Restart}, good.At(p.order.Spec)}
		p.m.Stable = &StableRecord{Version: v, Untried: true}
	}
	p.resealStable()
	if c, s := p.m.Current, p.m.Stable; s != nil && s.Untried && c != nil && c.Phase == PhaseProven {
		p.m.Stable = new(*s)
		p.m.Stable.Untried = false
		if chosenBy(s.Spec) == chosenBy(c.Spec) && s.Spec.Base.Image == "" { // the cluster's default may be another by the time of a rollback
			p.m.Stable.Spec.Base = c.Spec.Base
		}
	}
}

// resealStable gives the last good version the values that resealed finds.
func (p *ledger) resealStable() {
	if s := p.m.Stable; s != nil && len(s.Spec.SecretVersions) > 0 {
		p.m.Stable = new(*s)
		p.m.Stable.Version = p.resealed(s.Version)
	}
}

// resealed is an earlier version with the order's value of each secret that it has none of for this cluster's key. It may have come
// here before a person set the secret again, and could never start otherwise.
func (p *facts) resealed(v Version) Version {
	for _, offered := range p.order.SealedValues() {
		opens := func(have flink.SealedValue) bool { return have.Name == offered.Name && have.KeyID == offered.KeyID }
		if v.Spec.SecretVersions[offered.Name] == 0 || slices.ContainsFunc(v.Spec.Sealed, opens) {
			continue
		}
		v.Spec = v.Spec.Clone()
		v.Spec.SecretVersions[offered.Name] = offered.Version
		v.Spec.Sealed = append(slices.DeleteFunc(v.Spec.Sealed, func(have flink.SealedValue) bool { return have.Name == offered.Name }), offered)
	}
	return v
}

// mayHaveSettled reports whether the order's spec may have settled before the agent lost its records. The hub writes no order for
// that, so only a job that started lately counts as still on trial.
func (p *facts) mayHaveSettled() bool {
	c := p.m.Current
	if c == nil {
		return p.lostItsRecord()
	}
	j := p.look(c).REST.Job
	return c.StartReason == adopted && !p.differs(c) && (j == nil || p.now.Sub(j.StartTime) >= c.Spec.SettleTime())
}

func (p *ledger) putInForce(own flink.Order) {
	p.order = p.m.Resume.inForce(own)
	p.hasOtherCandidate = p.order.Generation != own.Generation && len(p.m.Resume.candidates(own)) > 1
	p.keepRoot()
	p.learnSlots()
	p.order.Spec.Base = p.baseOfOrder()
}

// resumed records that a version runs, and that the order's spec stays refused. It reports whether that is new.
func (p *ledger) resumed(own flink.Order) bool {
	c, f := p.m.Current, own.Fallback
	if p.m.Resume.Done || !live(c) || c.Phase != PhaseProven || c.Run.Term != own.Term || c.leaves() || p.suspend() {
		return false
	}
	p.m.Resume.Done, p.order = true, own
	if f.IsRefused() && flink.NeedsNewRun(c.Spec, own.Spec) && p.m.Retried != p.asked() {
		c.Good = true // also if it was found without a record
		p.refuse(nil, f.Refused.Reason, naming(flink.WithoutAdvice(f.Refused.Message)))
	}
	return true
}

// skipFailed turns to the next version if a plan shows that this one cannot start. It reports whether it did.
func (p *ledger) skipFailed(own flink.Order, pl *Plan) bool {
	if len(p.m.Resume.candidates(own)) < 2 {
		return false
	}
	if q, t := p.toStandBy(), p.m.Trial; q != nil && t != nil && t.ID == q.ID && t.Done && !t.Passed {
		p.m.Trial = nil
	} else if p.order.Generation == own.Generation || !p.startFails(pl) { // the order's own spec is rolled back as usual
		return false
	}
	p.m.Resume.Failed++
	return true
}

// startFails reports whether the version in force does not come up, for a reason that another version may not have.
func (p *facts) startFails(pl *Plan) bool {
	if p.refused() {
		return pl.Status.State == flink.Failed && !p.m.Refused.needsSnapshot()
	}
	c := p.m.Current
	j := p.look(c).REST.Job
	return !p.suspend() && (p.m.Failures > mayFail || j != nil && c.failuresOfVersion(*j) > mayFail && !p.differs(c))
}
