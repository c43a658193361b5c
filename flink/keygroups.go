package flink

import "fmt"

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

// KeyGroupMismatch describes a vertex of a checked program into which Flink would not restore its state. The zero value means that
// none is known.
type KeyGroupMismatch struct {
	Saved       int32 `json:",omitzero"` // key groups in the snapshot
	Max         int32 `json:",omitzero"` // the max parallelism that cluster, spec or program sets; 0: none does
	Parallelism int32 `json:",omitzero"`
}

// IsZero reports whether no mismatch is known.
func (m KeyGroupMismatch) IsZero() bool { return m == KeyGroupMismatch{} }

// Reason says what does not fit, and what would.
func (m KeyGroupMismatch) Reason() string {
	if m.Max != 0 && m.Max != m.Saved {
		return fmt.Sprintf("an operator would have a max parallelism of %d, and its state has %d: "+
			"remove pipeline.max-parallelism and the program's setMaxParallelism, or set them to %[2]d", m.Max, m.Saved)
	}
	return fmt.Sprintf("parallelism %d is too high for an operator whose state allows at most %d: "+
		"set spec.parallelism to %[2]d or less", m.Parallelism, m.Saved)
}
