package scale

import "time"

// How full the fullest vertex may be.
const (
	target = 0.75 // after a change
	tight  = 0.92 // for minutes
	over   = 0.95 // at all
)

// How long the job's next run takes.
const (
	starting = 40 * time.Second // while the current run works
	outage   = 5 * time.Second
)

// moreTasks adds tasks to a job that falls behind, or soon will.
func moreTasks(f facts) Advice {
	symptom, p := f.strained()
	if symptom == "" {
		return Advice{}
	}
	to := f.wanted(p)
	v, load := p.fullest()
	stuck := v.atPartitions() && p.behind() > f.Spec.Autoscale.Behind()
	if load <= over && (v.fixed || to <= f.tasks) && !stuck {
		return Advice{} // it keeps up
	}
	if rule, why := f.useless(p, to); why != "" {
		return f.held(rule, symptom, p, why)
	}
	if f.doubtful(p) {
		to = min(to, f.tasks+f.tasks/2+1)
	}
	few := max(f.tasks, f.limits.low-1) // too few to be a change for the better
	if to = min(to, f.vain(p)); to <= few {
		return f.held(NoGain, symptom, p, f.vainWords())
	}
	if to = f.fitRoom(to); to <= few {
		return f.held(NoRoom, symptom, p, f.roomWords())
	}
	return f.run(MoreTasks, symptom, f.evidence(p), to).at(p)
}

// strained says why a job needs more tasks, in words, and what shows it; empty: it does not.
func (f facts) strained() (symptom string, shown pace) {
	now := f.paceOf(last(f.steady, 2))
	goal, behind, load := f.Spec.Autoscale.Behind(), now.behind(), now.load()
	soon := behind + ageing(load, starting+outage)
	spare := 1/max(load, 0.01) - 1 // seconds of lag that it clears in a second
	switch {
	case now.hidden && f.overloaded(f.patientLooks()),
		!now.hidden && soon > goal/2 && f.overloaded(3) && f.settled(),
		!now.hidden && behind > goal/6 && f.overloaded(6):
		return "The job falls behind its sources", now
	case behind > goal/2 && now.mostBusy() > idle && (behind-goal/2).Seconds() > 2*spare*f.patience(behind).Seconds():
		return "The job takes too long to catch up with its sources", now
	case !now.hidden && f.covers(calm) && f.settled():
		long := f.paceOf(f.steady)
		if long.load() <= tight {
			break
		}
		if load > long.load() {
			long = now
		}
		return "The job has no reserve", long
	}
	return "", now
}

// ageing is how much older the oldest unread record gets in a time.
func ageing(load float64, in time.Duration) time.Duration {
	if load <= 1 {
		return 0
	}
	return seconds(in.Seconds() * (1 - 1/load))
}

// overloaded reports whether the job could not keep up in each of the last stretches between two looks.
func (f facts) overloaded(stretches int) bool {
	w := last(f.steady, stretches)
	for i := 1; i < len(w); i++ {
		if f.paceOf(w[i-1:i+1]).load() <= over {
			return false
		}
	}
	return w != nil
}

// settled reports whether the last two stretches say the same about the load, so that it can be measured.
func (f facts) settled() bool {
	const same = 0.75
	w := last(f.steady, 2)
	if w == nil {
		return false
	}
	a, b := f.paceOf(w[:2]).load(), f.paceOf(w[1:]).load()
	return min(a, b) > same*max(a, b)
}

// patientLooks is how long a job is watched whose sources cannot tell their lag. After a start it may still catch up.
func (f facts) patientLooks() int {
	const catchesUp = 10 * time.Minute
	if f.Now.Sub(f.Runs) < catchesUp {
		return 15
	}
	return 3
}

// patience is how long the job may take to catch up: twice the goal, or half as long as it is behind.
func (f facts) patience(behind time.Duration) time.Duration {
	return max(2*f.Spec.Autoscale.Behind(), behind/2)
}

// wanted is how many tasks the job needs when the next run starts: to keep up with some reserve, and to catch up without.
func (f facts) wanted(p pace) int32 {
	behind := p.behind() + outage + ageing(p.load(), starting)
	catchUp := max((behind-f.Spec.Autoscale.Behind()/2).Seconds(), 0) / f.patience(behind).Seconds()
	return max(f.thrifty(p, p.growth, target), f.thrifty(p, p.growth*(1+catchUp), over))
}

// doubtful reports whether earlier tasks brought less than half of what they could have, and nothing explains it.
func (f facts) doubtful(now pace) bool {
	if v, _ := now.fullest(); v.hot > 0 {
		return false
	}
	const half, remembered = 0.5, 6 * time.Hour
	if d := f.undoneOf(MoreTasks); d.At.After(f.Now.Add(-4*remembered)) && now.likeAt(d) {
		return true
	}
	d := f.lastOf(MoreTasks)
	read, _, ok := paceThen(d)
	before, after := tasksOf(d)
	return ok && after == f.tasks && before > 0 && f.Now.Sub(d.At) < remembered && now.partitions <= d.Pace.Partitions &&
		now.read < read*(1+half*(float64(after)/float64(before)-1))
}
