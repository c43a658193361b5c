package flink

// Numbers of key groups with many divisors. The task with the most groups is the slowest: with Flink's own 128, 65 to 127 tasks
// do no more than 64. KeyGroups.java knows a snapshot with one of these numbers as ours.
const (
	keyGroups     = 720
	manyKeyGroups = 5040
)

// KeyGroups is into how many parts Flink divides the keys of a job that starts without state; 0: Flink chooses. A snapshot
// keeps the number that it has, and a max parallelism that the user sets comes first.
func (s Spec) KeyGroups() int32 {
	switch most := max(s.Parallelism, s.Autoscale.MaxParallelism); {
	case s.Autoscale.Does() == TuningOff:
		return 0
	case most > keyGroups/2:
		return manyKeyGroups
	}
	return keyGroups
}
