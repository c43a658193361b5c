package autoscale

import (
	"fmt"
	"math/rand/v2"
)

// change is something that makes a scenario special.
type change func(*scenario)

// scenarios are all loads. Another seed gives other sizes, times and noise.
func scenarios(seed uint64) []*scenario {
	r := rand.New(rand.NewPCG(seed, 0))
	var out []*scenario
	add := func(name string, hours float64, of shape, changes ...change) {
		s := ordinary(r)
		s.name, s.hours, s.seed = name, hours, r.Uint64()
		base := s.rate(0)
		s.rate = func(t float64) float64 { return base * of(t) }
		for _, c := range changes {
			c(s)
		}
		out = append(out, s)
	}
	steady(add)
	stepping(add)
	changing(add)
	odd(add, r)
	mixed(add, r)
	add(busyDay, 24, daily(24, 3).times(peaks(45, 10, 1.8)), noise(0.1))
	return out
}

// busyDay is a load that a short wait for fewer tasks follows up and down all day.
const busyDay = "day ×3, peaks ×1.8 each 45 minutes"

type adder func(name string, hours float64, of shape, changes ...change)

// ordinary is a job that needs from 3 to 16 tasks at its usual rate.
func ordinary(r *rand.Rand) *scenario {
	const rate = 5000
	tasks := 3 + 13*r.Float64()
	slow := 0.8 * tasks / rate // what its slowest vertex needs for a record
	return &scenario{
		noise: 0.05, low: 1, high: 128, slots: 1, rateSpan: every, busySpan: every,
		rate: func(float64) float64 { return rate },
		job: job{groups: 128, drag: 0.05 * r.Float64(), cold: r.Float64(), vertices: []vertex{
			{name: "source", cost: slow * (0.05 + 0.3*r.Float64()), reads: 1},
			{name: "parse", cost: slow * (0.2 + 0.6*r.Float64()), reads: 1},
			{name: "count", cost: slow, reads: 0.8, keyed: true},
			{name: "sink", cost: slow * (0.05 + 0.5*r.Float64()), reads: 0.1},
		}},
	}
}

// steady loads stay as they are.
func steady(add adder) {
	add("constant", 4, constant)
	add("constant, noise 10 %", 4, constant, noise(0.1))
	add("constant, noise 20 %", 4, constant, noise(0.2))
	add("constant, noise 30 %", 4, constant, noise(0.3))
	add("constant, slow metrics", 4, constant, noise(0.1), smoothed(60))
	add("constant, mixed metrics", 4, constant, noise(0.1), smoothed(5))
	add("constant, fails each hour", 4, constant, fails(1.1, 2.2, 3.1))
	add("constant, starts with a backlog", 3, constant, func(s *scenario) { s.backlog = 600 })
	add("constant, source without lag", 4, constant, deaf)
	add("constant, source without lag, fails each hour", 4, constant, deaf, fails(1.1, 2.2, 3.1))
}

// stepping loads jump.
func stepping(add adder) {
	add("step ×1.5", 3, jumps(1, 1.5), at(1))
	add("step ×2", 3, jumps(1, 2), at(1))
	add("step ×4", 3, jumps(1, 4), at(1))
	add("step ×4, noise 20 %", 3, jumps(1, 4), at(1), noise(0.2))
	add("step ×4, slow metrics", 3, jumps(1, 4), at(1), smoothed(60))
	add("step ×4, mixed metrics", 3, jumps(1, 4), at(1), smoothed(5))
	add("step ×4, four slots", 3, jumps(1, 4), at(1), slots(4))
	add("step ×4, source without lag", 3, jumps(1, 4), at(1), deaf)
	add("step ×2, source without lag", 3, jumps(1, 2), at(1), deaf)
	add("step ×4, one vertex, source without lag", 3, jumps(1, 4), at(1), deaf, chained)
	add("step ×2, one vertex", 3, jumps(1, 2), at(1), chained)
	add("step ×4, source without busy time", 3, jumps(1, 4), at(1), untimed)
	add("step ×4, slow source without busy time", 3, jumps(1, 4), at(1), untimed, slowSource)
	add("step ×4 while it fails", 3, jumps(1, 4), at(1), fails(1.01))
	add("step ×6", 3, jumps(1, 6), at(1))
	add("step ×40: over the limit", 3, jumps(1, 40, 2, 1), at(1))
	add("step down to a quarter", 3, jumps(1, 0.25))
	add("up ×4 and down", 5, jumps(1, 4, 3, 1), at(1))
	add("stairs up", 6, jumps(1, 1.5, 2, 2.2, 3, 3.2, 4, 4.6), at(1, 2, 3, 4))
	add("stairs down", 6, jumps(1, 0.7, 2, 0.5, 3, 0.35, 4, 0.2))
	add("two steps in ten minutes", 4, jumps(1, 2, 1.15, 5), at(1, 1.15))
}

// changing loads never rest.
func changing(add adder) {
	add("ramp ×3 in 20 minutes", 3, ramp(1, 1.33, 3))
	add("ramp ×4 in 2 hours", 4, ramp(1, 3, 4))
	add("ramp down in 2 hours", 4, ramp(1, 3, 0.25))
	add("day ×2 in 12 hours", 12, daily(12, 2))
	add("day ×5 in 24 hours", 24, daily(24, 5))
	add("day ×5 in 24 hours, noise 20 %", 24, daily(24, 5), noise(0.2))
	add("day ×4 in 6 hours", 12, daily(6, 4))
	add("day with a step at noon", 24, daily(24, 3).times(jumps(12, 1.8)), at(12))
	add("peaks ×4 for 1 minute, each half hour", 6, peaks(30, 1, 4))
	add("peaks ×4 for 5 minutes, each hour", 8, peaks(60, 5, 4))
	add("peaks ×3 for 20 minutes, each hour", 8, peaks(60, 20, 3))
	add("peaks ×2 for 15 minutes, each half hour", 8, peaks(30, 15, 2))
	add("peaks ×2 for 2 hours, each 4 hours", 12, peaks(240, 120, 2))
	add("saw ×3 in 20 minutes", 6, saw(20, 3))
	add("saw ×3 in 2 hours", 12, saw(120, 3))
	add("nothing arrives for 10 minutes", 5, jumps(1, 0, 1.17, 7, 1.195, 1))
	add("nothing arrives for an hour", 5, jumps(1, 0, 2, 1))
}

// odd jobs do not simply get faster with more tasks.
func odd(add adder, r *rand.Rand) {
	add("step ×4, a key with 30 % of all records", 4, jumps(1, 4), hot(0.3))
	add("step ×4, a key with 4 % of all records", 4, jumps(1, 4), at(1), hot(0.04))
	add("step ×3, slow service", 6, jumps(1, 3), service(1.5))
	add("day ×3 in 12 hours, slow service", 12, daily(12, 3), service(2))
	add("step ×4, a vertex with fixed tasks", 4, jumps(1, 4), fixed)
	add("step ×4, dear tasks", 4, jumps(1, 4), at(1), func(s *scenario) { s.job.drag = 0.15 })
	add("step ×4, many tasks", 4, jumps(1, 4), at(1), large)
	add("step ×4, one task before", 4, jumps(1, 4), at(1), small)
	add("day ×4 in 12 hours, eight slots", 12, daily(12, 4), slots(8))
	add("step ×4, lazy start of tasks", 4, jumps(1, 4), at(1), func(s *scenario) { s.job.cold = 3 })
	add("day ×3 in 12 hours, fails at random", 12, daily(12, 3), fails(12*r.Float64(), 12*r.Float64(), 12*r.Float64(), 12*r.Float64()))
}

// mixed loads are drawn at random: two shapes, and a job with up to two peculiarities. No rule was tuned with them.
func mixed(add adder, r *rand.Rand) {
	height := func() float64 { return 1.2 + 3*r.Float64() }
	shapes := []func() shape{
		func() shape { return constant },
		func() shape {
			return jumps(2*r.Float64(), height(), 2+2*r.Float64(), height(), 4+2*r.Float64(), height())
		},
		func() shape { from := 3 * r.Float64(); return ramp(from, from+0.2+2*r.Float64(), height()) },
		func() shape { return daily(4+8*r.Float64(), height()) },
		func() shape { return peaks(60+120*r.Float64(), 10+30*r.Float64(), height()) },
		func() shape { return saw(60+120*r.Float64(), height()) },
	}
	changes := []change{
		deaf, untimed, noise(0.1 + 0.2*r.Float64()), slots(2 + r.Int32N(4)), smoothed(5), smoothed(60),
		fails(8*r.Float64(), 8*r.Float64()), func(s *scenario) { s.job.drag = 0.1 }, func(s *scenario) { s.job.cold = 2 },
	}
	for i := range 10 {
		one, other := shapes[r.IntN(len(shapes))](), shapes[r.IntN(len(shapes))]()
		add(fmt.Sprint("mixture ", i+1), 8, one.times(other), changes[r.IntN(len(changes))], changes[r.IntN(len(changes))])
	}
}

func noise(part float64) change { return func(s *scenario) { s.noise = part } }

// smoothed has rates that are the mean of a minute, as Flink's own are, and busy times of so many seconds.
func smoothed(busy int) change {
	return func(s *scenario) { s.rateSpan, s.busySpan = 60, busy }
}

func slots(n int32) change { return func(s *scenario) { s.slots = n } }

func at(hours ...float64) change {
	return func(s *scenario) {
		for _, h := range hours {
			s.steps = append(s.steps, int(h*hour))
		}
	}
}

func fails(hours ...float64) change {
	return func(s *scenario) {
		for _, h := range hours {
			s.failures = append(s.failures, int(h*hour))
		}
	}
}

func deaf(s *scenario)    { s.job.deaf = true }
func untimed(s *scenario) { s.job.untimed = true }

// chained has all operators in one vertex, where nothing holds back the source.
func chained(s *scenario) {
	v := s.job.vertices
	s.job.vertices = []vertex{{name: "all", cost: v[2].cost, reads: 1}}
}

func slowSource(s *scenario) {
	v := s.job.vertices
	v[0].cost, v[2].cost = v[2].cost, v[0].cost
}

// hot has a key with so many of the records, and a job small enough to bear it at the usual rate.
func hot(part float64) change {
	return func(s *scenario) {
		s.job.vertices[2].hot = part
		s.needs(0.6 / part / 3)
	}
}

// service has an external service that takes so many times the usual rate.
func service(times float64) change {
	return func(s *scenario) { s.job.service = times * s.rate(0) }
}

// fixed has a vertex that does at most twice the usual rate.
func fixed(s *scenario) {
	n := s.fewest(s.rate(0))
	s.can = nil
	s.job.vertices[1].fixed = n
	s.job.vertices[1].cost = float64(n) / (2 * s.rate(0))
}

// large needs about 60 tasks at first.
func large(s *scenario) { s.needs(60); s.high, s.job.groups = 400, 1024 }

func small(s *scenario) { s.needs(0.8) }

// needs has the slowest vertex need so many tasks at the usual rate.
func (s *scenario) needs(tasks float64) {
	factor := 0.8 * tasks / s.rate(0) / s.job.vertices[2].cost
	for i := range s.job.vertices {
		s.job.vertices[i].cost *= factor
	}
}
