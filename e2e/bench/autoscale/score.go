package autoscale

import "slices"

// score is how well a rule did.
type score struct {
	late      []bool  // of each look: the oldest unread record was older than the goal
	cost      float64 // seconds of slots
	rescales  int
	turns     int   // rescales in the other direction than the one before
	reach     []int // seconds from each step until the job can do what arrives; -1: it never could
	outside   bool  // a parallelism was outside of the limits
	direction int
}

func (s *score) init(w *world) {
	for range w.steps {
		s.reach = append(s.reach, -1)
	}
}

func (s *score) second(w *world) {
	s.cost += float64(w.slotsFor(w.tasks))
	if w.next > 0 {
		s.cost += float64(w.slotsFor(w.next))
	}
	for i, at := range w.steps {
		if w.now >= at && s.reach[i] < 0 && w.working() && w.size.capacity >= w.rate(float64(w.now)) {
			s.reach[i] = w.now - at
		}
	}
	if w.now%every == 0 {
		s.late = append(s.late, w.age() > goal)
	}
}

func (s *score) rescaled(w *world, to int32) {
	s.rescales++
	s.outside = s.outside || to < w.low || to > w.high
	direction := 1
	if to < w.tasks {
		direction = -1
	}
	if direction == -s.direction {
		s.turns++
	}
	s.direction = direction
}

// clairvoyant is what the job costs with somebody who knows the future. For each 5 minutes it has the fewest tasks that do the
// busiest minute, and what was left of the time before, in 80 % of their time. Its changes cost nothing.
func clairvoyant(s *scenario, arrive []float64) float64 {
	const block = 300
	cost, left := 0.0, s.backlog*s.rate(0)
	for from := 0; from < len(arrive); from += block {
		now := arrive[from:min(from+block, len(arrive))]
		time := float64(len(now))
		n := s.fewest(busiestMinute(now) + left/time)
		left = max(left+sum(now)-s.capacities()[n-s.low]*time, 0)
		cost += time * float64(s.slotsFor(n))
	}
	return cost
}

func sum(all []float64) float64 {
	total := 0.0
	for _, n := range all {
		total += n
	}
	return total
}

func busiestMinute(arrive []float64) float64 {
	const minute = 60
	total, most := 0.0, 0.0
	for i, n := range arrive {
		total += n
		if i >= minute {
			total -= arrive[i-minute]
		}
		if i >= minute-1 {
			most = max(most, total/minute)
		}
	}
	return most
}

// headroom is which part of its time a job is to work that is never to be late.
const headroom = 0.8

// fewest is the lowest parallelism within the limits that does so many records per second in 80 % of its time. If none does,
// it is the lowest that does nearly as much as any.
func (s *scenario) fewest(rate float64) int32 {
	const nearly = 0.97
	rate = min(rate/headroom, s.best()*nearly)
	for n, capacity := range s.capacities() {
		if capacity >= rate {
			return s.low + int32(n)
		}
	}
	return s.high
}

// best is how many records per second the job reads at most within its limits.
func (s *scenario) best() float64 { return slices.Max(s.capacities()) }

// capacities are those with each parallelism within the limits.
func (s *scenario) capacities() []float64 {
	if s.can == nil {
		for n := s.low; n <= s.high; n++ {
			s.can = append(s.can, s.job.size(n).capacity)
		}
	}
	return s.can
}
