package scale

import (
	"cmp"
	"math"

	"github.com/waterwheel-io/waterwheel/flink"
)

// part is what a vertex did.
type part struct {
	id, name string
	rate     float64 // records per second
	tasks    int32
	fixed    bool    // the program sets its tasks: the job has another number
	work     float64 // sum of the busy parts of its tasks' time
	most     float64 // the busy part of the busiest task's time
	hot      float64 // the part of the work that only one task can do: that of a few keys
	power    float64 // of so many tasks, see powerOf

	partitions int32 // of Kafka that reach it; 0: no such limit
	groups     int32 // into which Flink divides keys; 0: not known
}

// unequal is how many times as busy as its equal part the busiest task is when a few keys are the reason. Less than that is
// chance, and gets better with more tasks.
const unequal = 1.3

func (f facts) part(v flink.VertexLoad, m mean) part {
	n := v.Parallelism
	if n <= 0 {
		n = f.tasks
	}
	p := part{
		id: v.ID, name: v.Name, rate: m.rate, tasks: n, fixed: n != f.tasks, work: m.busy * float64(n), most: max(m.most, m.busy),
		partitions: max(v.Partitions, 0), groups: f.Most,
	}
	p.power = p.powerOf(n)
	if equal := 1 / p.power; p.power > 1 && p.most > unequal*equal*p.work {
		p.hot = (min(p.most/p.work, 1) - equal) / (1 - equal)
	}
	return p
}

// can is how many tasks' work a vertex does with tasks of such a power.
func (p part) can(power float64) float64 { return 1 / (p.hot + (1-p.hot)/power) }

// load is how full the vertex is: 1 is all that it can do.
func (p part) load() float64 { return p.work / p.can(max(p.power, 1)) }

// canWith is how many tasks' work a vertex does with so many tasks.
func (p part) canWith(tasks int32) float64 { return p.can(p.powerOf(tasks)) }

// powerOf is how many tasks' work so many tasks do. They divide partitions or key groups, and the task with the most of them is
// the slowest: with 128 groups, 100 tasks do no more than 64.
func (p part) powerOf(tasks int32) float64 {
	shares := cmp.Or(p.partitions, p.groups)
	if shares <= 0 || tasks <= 0 || p.partitions == 0 && tasks > shares {
		return float64(max(tasks, 1))
	}
	return float64(shares) / math.Ceil(float64(shares)/float64(tasks))
}
