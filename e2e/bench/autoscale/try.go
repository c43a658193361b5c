package autoscale

import (
	"slices"
	"sync"
)

// rules are those that are compared.
var rules = []struct {
	name string
	new  func() rule
}{
	{"flink/scale", func() rule { return &ours{} }},
	{"flink/scale, down after 5m", func() rule { return &ours{downAfter: "5m"} }},
	{"DS2", func() rule { return ds2{} }},
	{"backlog rule", func() rule { return backlog{} }},
	{"our model of the operator", func() rule { return &operator{} }},
}

// result is how well a rule did on one load.
type result struct {
	score

	kept float64 // part of the looks at which the goal was kept, of those at which the limits allow it
	over float64 // cost over that of somebody who knows the future
	slow int     // seconds from the worst step to enough capacity; -1: never
}

// try runs rules on a load. They start with the tasks that the load needs at first.
func try(s *scenario, news ...func() rule) []result {
	arrive := s.arrivals()
	allowed := run(s.lazy(), arrive, s.high, always{}).late
	least, from := clairvoyant(s, arrive), s.fewest(s.rate(0))
	var out []result
	for _, fresh := range news {
		r := result{score: run(s, arrive, from, fresh())}
		r.kept, r.over, r.slow = kept(r.late, allowed), r.cost/least, slowest(s, r.reach)
		out = append(out, r)
	}
	return out
}

// always keeps a parallelism.
type always struct{}

func (always) look(seen) int32 { return 0 }

// lazy is the same load for a job that does 80 % of what it can. If that is late with the highest parallelism, the limits do
// not allow to keep the goal.
func (s *scenario) lazy() *scenario {
	l := *s
	l.can = nil
	l.job.service *= headroom
	l.job.vertices = slices.Clone(s.job.vertices)
	for i := range l.job.vertices {
		l.job.vertices[i].cost /= headroom
	}
	return &l
}

// kept is the part of the looks without lateness, of those at which somebody else was not late.
func kept(late, other []bool) float64 {
	looks, good := 0, 0
	for i := range late {
		if !other[i] {
			looks++
			if !late[i] {
				good++
			}
		}
	}
	return float64(good) / float64(max(looks, 1))
}

// slowest is the worst time of those steps that the job can bear at all; -1: it took for ever.
func slowest(s *scenario, reach []int) int {
	worst := 0
	for i, seconds := range reach {
		switch {
		case s.best() < s.rate(float64(s.steps[i])):
		case seconds < 0:
			return -1
		default:
			worst = max(worst, seconds)
		}
	}
	return worst
}

// tryAll runs rules on all loads, two at a time.
func tryAll(all []*scenario, news ...func() rule) [][]result {
	out := make([][]result, len(all))
	var group sync.WaitGroup
	for half := range 2 {
		group.Go(func() {
			for i := half; i < len(all); i += 2 {
				out[i] = try(all[i], news...)
			}
		})
	}
	group.Wait()
	return out
}
