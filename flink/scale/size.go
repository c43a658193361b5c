package scale

import "github.com/waterwheel-io/waterwheel/flink"

// size is how many tasks do so many times the present work with some reserve. TaskManagers are filled where that costs nothing.
func (f facts) size(p pace, times float64) int32 {
	return f.fill(p, f.fewest(p, times/target))
}

// thrifty is size for a job that gets more tasks, which then work in the given part of their time. A third more tasks have to
// be worth it: where fewer do nearly as much, those are enough. Otherwise 64 tasks become 128 for a little more work, since no
// number between divides the keys better.
func (f facts) thrifty(p pace, times, time float64) int32 {
	const nearly = 0.88
	n, less := f.fewest(p, times/time), f.fewest(p, nearly*times/time)
	if 3*n > 4*less {
		n = less
	}
	return f.fill(p, n)
}

func (f facts) fill(p pace, tasks int32) int32 {
	high := f.limits.high
	if v := p.bottleneck(); v.partitions > 0 {
		high = min(high, max(v.partitions, tasks))
	}
	if slots := f.Spec.TaskManager.Slots; slots > 1 && slots <= flink.MaxSlots && f.Spec.Slots <= f.Spec.Parallelism {
		return min((tasks+slots-1)/slots*slots, high)
	}
	return tasks
}

// fewest is the lowest parallelism with which every vertex can do so many times its work. If there is none within the limits,
// it is the lowest that does as much as any.
func (f facts) fewest(p pace, times float64) int32 {
	const enough = 0.97 // a small part of a task is not worth another one
	n, times := f.limits.low, min(times, p.ceiling()/target)
	for _, v := range p.parts {
		if v.fixed { // it needs a slot for each of its tasks
			n = max(n, min(v.tasks, f.limits.high))
			continue
		}
		wanted := enough * min(v.work*times, v.canWith(f.limits.high))
		if v.hot > 0 { // the last part of what is possible takes very many tasks
			wanted = min(wanted, 0.85/v.hot)
		}
		for n < f.limits.high && v.canWith(n) < wanted {
			n++
		}
	}
	return n
}
