package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

const (
	leastDefault = 128 // Flink's own choice of a max parallelism is never lower: a lower one was set by the program
	maxLimits    = 40  // vertices of a job that are remembered, those with the lowest max parallelism
	limitName    = 80  // bytes of their names
)

// noteLimits remembers the vertices whose max parallelism can stand against a later run: those that have state, and those
// for which the program sets one.
func (p *ledger) noteLimits(c *RunRecord, j flink.JobObserved) {
	if len(j.Vertices) == 0 || c.StateTold || c.Limits != nil && !j.StateTold {
		return
	}
	limits := []flink.Vertex{}
	for _, v := range j.Vertices {
		if v.Max > 1 && v.Max < flink.MaxParallelism && (v.Stateful || v.Max < leastDefault) { // 1 has what never runs in parallel
			v.Group, v.Name = "", short(v.Name)
			limits = append(limits, v)
		}
	}
	slices.SortStableFunc(limits, func(a, b flink.Vertex) int { return cmp.Compare(a.Max, b.Max) })
	c.Limits, c.StateTold = limits[:min(len(limits), maxLimits)], j.StateTold
}

func short(name string) string {
	if len(name) <= limitName {
		return name
	}
	return strings.ToValidUTF8(name[:limitName], "") + "…"
}

// tooWide refuses the order if a vertex of its job would run at a higher parallelism than the state or the program of the
// current run allows. n is the run that checked the order's program; nil: none did, and what is not certain is let pass.
func (p *ledger) tooWide(n *RunRecord) bool {
	c := p.m.Current
	if !p.differs(c) || p.refused() {
		return false
	}
	keeps := p.keepsState(c)
	same := c.Spec.SQL == p.order.Spec.SQL && c.Spec.Python == p.order.Spec.Python && c.Spec.Jar.URI == p.order.Spec.Jar.URI && c.Spec.Jar.EntryClass == p.order.Spec.Jar.EntryClass && slices.Equal(c.Spec.Jar.Args, p.order.Spec.Jar.Args)
	for _, v := range c.Limits {
		wants := p.widthOf(v, c, n)
		switch {
		case wants <= v.Max:
			continue
		case keeps && v.Stateful:
			p.refuse(nil, keyGroupsUnfit, explain.OfNarrowState(wants, v))
		case same && v.Max < leastDefault:
			p.refuse(nil, keyGroupsUnfit, explain.OfNarrowProgram(wants, v))
		default:
			continue
		}
		p.m.Next = nil
		return true
	}
	return false
}

// keepsState reports whether the run that follows c starts from state that c had, or came from.
func (p *facts) keepsState(c *RunRecord) bool {
	if p.namesStart() {
		from := p.namedPath()
		uid, part, _ := flink.PartOf(from)
		wrote := flink.AddressOf(from).IsCheckpointOf(c.Run) || (flink.Stored{Name: part}).Writer(uid) == c.Run
		return wrote || from != "" && flink.SamePath(from, c.Intended)
	}
	return !p.fresh()
}

// widthOf is the parallelism that a vertex of c's job would have by the order; 0 when that is not certain.
func (p *facts) widthOf(v flink.Vertex, c, n *RunRecord) int32 {
	if n != nil && n.Graph != nil {
		i := slices.IndexFunc(n.Graph.Vertices, func(g flink.Vertex) bool { return g.ID == v.ID })
		if i < 0 {
			return 0
		}
		return n.Graph.Vertices[i].Parallelism
	}
	follows := v.Parallelism == c.Spec.Parallelism && (v.Parallelism > 1 || !strings.HasPrefix(v.Name, "Source:")) // programs often give a source 1
	if !follows {
		return 0
	}
	return p.order.Spec.Parallelism
}

// healsInstead refuses an order whose parallelism is too high when the run that worked is over, unasked: its own spec goes on.
func (p *ledger) healsInstead(c *RunRecord) {
	switch c.End.Kind {
	case EndLost, EndFailed, EndAbandoned:
		if c.Good {
			p.tooWide(p.m.Next)
		}
	default:
	}
}
