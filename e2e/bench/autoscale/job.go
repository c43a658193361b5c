package autoscale

import "math"

// job is a streaming job: a source and the vertices after it, which all wait for the slowest.
type job struct {
	vertices []vertex
	drag     float64 // each doubling of the tasks makes every record dearer by about 0.7 × drag
	service  float64 // records per second that an external service behind the last vertex takes; 0: any number
	groups   int32   // key groups: keyed records are divided in so many parts
	deaf     bool    // the source cannot tell its lag
	untimed  bool    // the source's busy time is not known
	cold     float64 // how much slower tasks are right after a start
}

// vertex is an operator, or a chain of them.
type vertex struct {
	name  string
	cost  float64 // seconds of one task for each record that the source reads
	reads float64 // records that it reads for each of the source
	hot   float64 // part of its records that belong to one key
	keyed bool
	fixed int32 // parallelism that the program sets; 0: that of the job
}

// tasks is how many a vertex has in a job with such a parallelism.
func (v vertex) tasks(parallelism int32) int32 {
	if v.fixed > 0 {
		return min(v.fixed, parallelism)
	}
	return parallelism
}

// most is the part of a vertex's records that its busiest task has.
func (j *job) most(v vertex, parallelism int32) float64 {
	n := v.tasks(parallelism)
	even := 1 / float64(n)
	if v.keyed && j.groups > 0 {
		even = float64((j.groups+n-1)/n) / float64(j.groups)
	}
	return v.hot + (1-v.hot)*even
}

// size is what a job does with so many tasks.
type size struct {
	capacity float64 // records per second that it reads at most when it is warm
	slowest  int     // the vertex that the others wait for when it is full
	shares   []share // of each vertex
}

// share is how many seconds of tasks a record takes.
type share struct{ mean, most float64 }

func (j *job) size(parallelism int32) size {
	s := size{capacity: math.Inf(1)}
	dearer := math.Pow(float64(parallelism), j.drag)
	for i, v := range j.vertices {
		cost := v.cost * dearer
		most := cost * j.most(v, parallelism)
		s.shares = append(s.shares, share{cost / float64(v.tasks(parallelism)), most})
		if 1/most < s.capacity {
			s.capacity, s.slowest = 1/most, i
		}
	}
	if j.service > 0 && j.service < s.capacity {
		s.capacity, s.slowest = j.service, len(j.vertices)-1
	}
	return s
}
