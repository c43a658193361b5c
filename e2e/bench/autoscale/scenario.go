package autoscale

import (
	"math"
	"math/rand/v2"

	"github.com/waterwheel-io/waterwheel/flink"
)

// scenario is a job and what happens to it.
type scenario struct {
	name      string
	job       job
	rate      func(second float64) float64 // records per second that arrive, on average
	hours     float64
	noise     float64 // of the arriving records: standard deviation, as a part of the mean
	steps     []int   // seconds at which the rate jumps up and stays
	failures  []int   // seconds at which the job fails
	backlog   float64 // seconds of records that wait at the start
	low, high int32   // limits of the parallelism
	slots     int32   // of a TaskManager
	rateSpan  int     // seconds that measured rates are the mean of
	busySpan  int     // the same for the time that tasks are busy
	seed      uint64

	can []float64 // see capacities
}

// goal is how old the oldest unread record may get.
const goal = 60

// spec is what an agent would run. It says nothing that no rule reads.
func (s *scenario) spec(tasks int32) flink.Spec {
	spec := flink.Spec{Parallelism: tasks, Autoscale: flink.Autoscale{MinParallelism: s.low, MaxParallelism: s.high}}
	spec.TaskManager.Slots = s.slots
	spec.JobManager.Memory, spec.TaskManager.Memory = "1Gi", "1Gi"
	return spec
}

// slotsFor is how many slots the TaskManagers of a run have.
func (s *scenario) slotsFor(tasks int32) int32 { return (tasks + s.slots - 1) / s.slots * s.slots }

// random is a source of random numbers for one purpose. The same scenario gives the same numbers to each rule.
func (s *scenario) random(purpose uint64) *rand.Rand { return rand.New(rand.NewPCG(s.seed, purpose)) }

// arrivals are the records of each second. Their noise lasts for some seconds, as that of users does.
func (s *scenario) arrivals() []float64 {
	const lasts = 0.9
	r, drift := s.random(1), 0.0
	out := make([]float64, int(s.hours*3600))
	for i := range out {
		drift = lasts*drift + math.Sqrt(1-lasts*lasts)*r.NormFloat64()
		out[i] = s.rate(float64(i)) * max(1+s.noise*drift, 0)
	}
	return out
}
