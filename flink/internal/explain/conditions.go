package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Condition is a condition without its time.
func Condition(typ string, is bool, reason, msg string) flink.Condition {
	c := flink.Condition{Type: typ, Status: flink.False, Reason: reason, Message: msg}
	if is {
		c.Status = flink.True
	}
	return c
}

// WithTimes gives each condition the time at which its status last changed. before are those of the last status.
func WithTimes(conds, before []flink.Condition, now time.Time) []flink.Condition {
	conds = slices.Clone(conds)
	for i := range conds {
		conds[i].LastTransitionTime = now
		for _, old := range before {
			if old.Type == conds[i].Type && old.Status == conds[i].Status {
				conds[i].LastTransitionTime = old.LastTransitionTime
			}
		}
	}
	return conds
}

// Hold says who holds a job, since when and why.
func Hold(h flink.Hold) string {
	msg := "Held by " + cmp.Or(Bounded(h.By), "somebody")
	if !h.Since.IsZero() {
		msg += " since " + When(h.Since)
	}
	if h.Reason != "" {
		msg += ": " + Bounded(h.Reason)
	}
	return msg
}

// HeldCondition says that a job is held. Its time is when the hold was set.
func HeldCondition(h flink.Hold, before []flink.Condition, now time.Time) flink.Condition {
	c := Condition(flink.ConditionHeld, true, "Hold", Hold(h))
	c.LastTransitionTime = h.Since
	if h.Since.IsZero() {
		c.LastTransitionTime = now
		for _, old := range before {
			if old.Type == flink.ConditionHeld {
				c.LastTransitionTime = old.LastTransitionTime
			}
		}
	}
	return c
}
