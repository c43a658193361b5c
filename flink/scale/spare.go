package scale

import "slices"

// spareTasks takes tasks away from a job that is behind for a reason that they do not cure: the program or partitions limit
// its slowest vertex, or more tasks did not help lately. Judge sees whether it reads as much without them.
func spareTasks(f facts) Advice {
	const long = 24 // looks
	if !f.overloaded(long) || f.avoids(SpareTasks) {
		return Advice{}
	}
	p := f.paceOf(f.steady)
	v := p.bottleneck()
	limited := v.fixed || v.atPartitions()
	if !limited && !f.helpless(p) {
		return Advice{}
	}
	if !limited { // nobody knows how many tasks it needs
		p.parts = slices.DeleteFunc(p.parts, func(o part) bool { return o.name == v.name })
		p.parts = append(p.parts, part{tasks: f.tasks * 2 / 3, fixed: true})
	}
	to := f.size(p, 1)
	if f.keeps(to) || f.cost(to) > f.room() {
		return Advice{}
	}
	return f.run(SpareTasks, "The job is behind, and has tasks that do not help", f.evidence(p), to).at(p)
}

// helpless reports whether more tasks are known not to help, as far as the limits let anyone know.
func (f facts) helpless(p pace) bool {
	return f.vain(p) <= f.tasks || f.tasks >= f.size(p, p.growth) && f.doubtful(p)
}
