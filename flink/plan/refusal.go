package plan

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// RefusalIn reads from a status why its recorded generation is refused while an earlier one runs.
func RefusalIn(st flink.Status) (r flink.SpecRefusal, refused bool) {
	if st.Situation != string(PreflightRefused) || st.ObservedGeneration >= st.RecordedGeneration {
		return r, false
	}
	e := st.Explained()
	why := joinWords(e.Why, ": ", e.Quote.String())
	r = flink.SpecRefusal{Reason: st.Condition(flink.ConditionStalled).Reason, Message: why, Change: st.RefusedChange}
	if r.Change.ID != "" {
		r.Verdict = st.Verdict
	}
	return r, true
}

// WithRefusal is the status of a job that is ready, as it reads while a later generation is refused.
func WithRefusal(st flink.Status, generation int32, r flink.SpecRefusal) flink.Status {
	why := flink.WithoutAdvice(r.Message)
	st.Situation, st.Message = string(PreflightRefused), fmt.Sprintf(editRefused, generation, why, st.ObservedGeneration)
	st.Explanation = &flink.Explanation{Quote: flink.Quote{Text: why}}
	st.Conditions = slices.Clone(st.Conditions)
	for i := range st.Conditions {
		switch c := &st.Conditions[i]; c.Type {
		case flink.ConditionReady:
			c.Status, c.Reason, c.Message = flink.False, st.Situation, st.Message
		case flink.ConditionStalled:
			c.Status, c.Reason, c.Message = flink.True, r.Reason, st.Message
		}
	}
	return st
}
