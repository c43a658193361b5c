package heal

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Alike reports whether two jobs failed in the same way within the last minutes. Only failures count that a rule acts on: a
// lost TaskManager, for example, can have any cause.
func Alike(a, b []flink.Sign, now time.Time) bool {
	return slices.ContainsFunc(a, func(s flink.Sign) bool {
		r := ruleFor(s.ID, s.Source)
		if !r.lasting() || now.Sub(s.Last) > fresh {
			return false
		}
		other, ok := r.newest(b)
		return ok && now.Sub(other.Last) <= fresh
	})
}
