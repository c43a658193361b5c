package explain

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// EditRefused is the message of a job whose edit is refused. Released hubs read it, so it must not change.
const EditRefused = "Generation %d was refused: %s. Generation %d keeps running"

// RefusalIn is the refusal that a status tells of.
func RefusalIn(st flink.Status) flink.SpecRefusal {
	e := st.Explained()
	why := Join(e.Why, ": ", e.Quote.String())
	r := flink.SpecRefusal{Reason: st.Condition(flink.ConditionStalled).Reason, Message: why, Change: st.RefusedChange}
	if r.Change.ID != "" {
		r.Verdict = st.Verdict
	}
	return r
}

// WithRefusal has the words and the conditions of a status tell that a later generation is refused.
func WithRefusal(st flink.Status, generation int32, r flink.SpecRefusal) flink.Status {
	why := flink.WithoutAdvice(r.Message)
	st.Message = fmt.Sprintf(EditRefused, generation, why, st.ObservedGeneration)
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
