package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
)

// RefusalIn reads from a status why its recorded generation is refused while an earlier one runs.
func RefusalIn(st flink.Status) (r flink.SpecRefusal, refused bool) {
	if st.Situation != string(PreflightRefused) || st.ObservedGeneration >= st.RecordedGeneration {
		return r, false
	}
	return explain.RefusalIn(st), true
}

// WithRefusal is the status of a job that is ready, as it reads while a later generation is refused.
func WithRefusal(st flink.Status, generation int32, r flink.SpecRefusal) flink.Status {
	st.Situation = string(PreflightRefused)
	return explain.WithRefusal(st, generation, r)
}
