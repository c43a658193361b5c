package failures

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// maxArchived is how many groups the hub keeps of a job.
const maxArchived = 12

// Archive has the failures of a job in all clusters that ran it. Values are replaced, never changed.
type Archive struct {
	Groups []Archived `json:",omitempty"` // the one that failed last first
	More   bool       `json:",omitzero"`  // the job had more causes
}

// Archived is a group, and the log that has it.
type Archived struct {
	Cluster string
	Since   time.Time
	flink.FailureGroup
}

// With is an archive with what an agent reports, and the groups that failed since its last report, the oldest first. A group
// without a stack trace keeps the one that it had.
func (a Archive) With(cluster string, log flink.FailureLog) (next Archive, failed []flink.FailureGroup) {
	a.Groups = slices.Clone(a.Groups)
	ofLog := func(g Archived) bool { return g.Cluster == cluster && g.Since.Equal(log.Since) }
	var causes int32
	for _, g := range slices.Backward(log.Groups[:min(len(log.Groups), flink.MaxFailureGroups)]) {
		g, causes = Bounded(g), max(causes, g.ID)
		var known Archived
		if i := slices.IndexFunc(a.Groups, func(k Archived) bool { return ofLog(k) && k.ID == g.ID }); i >= 0 {
			known = a.Groups[i]
			a.Groups = slices.Delete(a.Groups, i, i+1)
		}
		if g.Stack == "" && !g.Cause.Withheld {
			g.Stack = known.Stack
		}
		if g.Count > known.Count {
			failed = append(failed, g)
		}
		a.Groups = slices.Insert(a.Groups, 0, Archived{Cluster: cluster, Since: log.Since, FailureGroup: g})
	}
	for _, g := range a.Groups {
		if ofLog(g) {
			causes--
		}
	}
	slices.SortStableFunc(a.Groups, func(x, y Archived) int { return y.Last.Compare(x.Last) })
	a.More = a.More || causes > 0 || len(a.Groups) > maxArchived
	a.Groups = a.Groups[:min(len(a.Groups), maxArchived)]
	return a, failed
}

// ByCause has one group for each cause, whichever agents counted it. The one that failed last is first.
func (a Archive) ByCause() []flink.FailureGroup {
	var firsts []Archived
	for _, g := range a.Groups {
		// One agent has told causes apart by their stack traces. Without those, a person cannot.
		isSameCause := func(other Archived) bool {
			toldApart := other.Cluster == g.Cluster && other.Since.Equal(g.Since) && g.Stack != "" && other.Stack != ""
			return !toldApart && likeness(other.FailureGroup) == likeness(g.FailureGroup)
		}
		if i := slices.IndexFunc(firsts, isSameCause); i >= 0 {
			firsts[i].FailureGroup = joined(firsts[i].FailureGroup, g.FailureGroup)
			firsts[i].Stack = cmp.Or(firsts[i].Stack, g.Stack)
		} else {
			firsts = append(firsts, g)
		}
	}
	groups := make([]flink.FailureGroup, len(firsts))
	for i, g := range firsts {
		groups[i] = g.FailureGroup
	}
	return groups
}
