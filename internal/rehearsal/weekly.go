package rehearsal

import (
	"maps"
	"slices"
	"time"
)

// Passes gives, by Flink version, when its last rehearsal began, if that one has passed. It includes this rehearsal.
func (r Rehearsal) Passes() map[string]time.Time {
	passes := map[string]time.Time{}
	maps.Copy(passes, r.EarlierPasses)
	delete(passes, r.FlinkVersion)
	if r.State() == Passed {
		passes[r.FlinkVersion] = r.BeganAt
	}
	return passes
}

// DueVersion chooses the Flink version that a failover target rehearses now, of those that its jobs need.
//
// Only the last result is shown. So a failure stands for its week, and its version comes first after that: the success of
// another version would hide it.
func (r Rehearsal) DueVersion(needed []string, now time.Time) (version string, isDue bool) {
	if r.IsUnderWay() || len(needed) == 0 {
		return "", false
	}
	if r.State() == Failed && slices.Contains(needed, r.FlinkVersion) {
		return r.FlinkVersion, r.IsDue(now)
	}
	passes := r.Passes()
	version = slices.MinFunc(needed, func(a, b string) int { return passes[a].Compare(passes[b]) })
	return version, now.Sub(passes[version]) >= Every
}
