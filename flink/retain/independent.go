package retain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// independent ends the name of a savepoint that is taken because it shares no file. That name also has the mark of a timed
// savepoint, so hubs and agents of each release know that it commits nothing.
const independent = "-independent"

// firstIndependentAfter spares the jobs that only live for a moment.
const firstIndependentAfter = time.Hour

// IndependentName is the name of an independent savepoint that was due at a time.
func IndependentName(run flink.Run, due time.Time) string {
	return Facts{Run: run}.name(timed + Stamp(due) + independent)
}

// IsIndependent reports whether IndependentName gave a name.
func IsIndependent(name string) bool { return strings.HasSuffix(name, independent) }

// independentDue is the independent savepoint to take now. Each other savepoint serves as well.
func (f Facts) independentDue() string {
	every := f.Order.IndependentEvery()
	isWanted := every > 0 && f.Shares && f.Own
	if !isWanted || f.forbidden() != "" || f.Now.Before(f.RetryAt) {
		return ""
	}
	due := f.began().Add(min(every, firstIndependentAfter))
	if usable := f.usableSavepoints(); len(usable) > 0 {
		due = usable[0].At.Add(every)
	}
	for _, s := range f.savepoints() { // a storage that damages each one must not get one after the other
		if next := s.At.Add(min(every, firstIndependentAfter)); IsIndependent(s.Name) && next.After(due) {
			due = next
		}
	}
	if f.Now.Before(due) {
		return ""
	}
	return IndependentName(f.Run, due)
}

// began is the earliest time at which the job is known to have run.
func (f Facts) began() time.Time {
	first := f.Since
	for _, s := range f.Stored {
		if !s.At.IsZero() && s.At.Before(first) {
			first = s.At
		}
	}
	return first
}

// usableSavepoints are those that nothing speaks against, newest first.
func (f Facts) usableSavepoints() []flink.Stored {
	return slices.DeleteFunc(byTerm(f.savepoints()), func(s flink.Stored) bool { return s.Void || !s.Damage.IsZero() })
}

// independents are the savepoints that stay beyond spec.snapshots.keep: the newest one, and until that is proven whole, the one
// that it replaces.
func (f Facts) independents() (names []string) {
	usable := f.usableSavepoints()
	hasTakenOne := slices.ContainsFunc(usable, func(s flink.Stored) bool { return IsIndependent(s.Name) })
	isWanted := f.Order.IndependentEvery() > 0 && (f.Shares || hasTakenOne)
	if !isWanted || len(usable) == 0 {
		return nil
	}
	proven := slices.IndexFunc(usable, func(s flink.Stored) bool { return s.Whole })
	if proven < 0 {
		proven = min(1, len(usable)-1)
	}
	return []string{usable[0].Name, usable[proven].Name}
}

// renewed are the independent savepoints that a later, whole savepoint has replaced. They go also if the job keeps all snapshots.
func (f Facts) renewed() (old []flink.Stored) {
	isReplaced := false
	for _, s := range byTerm(f.Stored) {
		if isReplaced && IsIndependent(s.Name) && !s.InUse {
			old = append(old, s)
		}
		if s.Kind == flink.KindSavepoint && s.Whole && !s.Void {
			isReplaced = true
		}
	}
	return old
}

// NewestWhole is the path of the newest snapshot whose files were all found; empty: there is none. before is a whole checkpoint
// that the list lacks, or empty. It goes before the savepoints of its run, since a start from it loses no output.
func NewestWhole(stored []flink.Stored, before string) string {
	_, part, _ := flink.PartOf(before)
	writer := flink.Stored{Name: part}.Writer("")
	for _, s := range byTerm(stored) {
		isUsable := s.Whole && s.Path != "" && !s.Void
		if isUsable && writer.Before(s.Writer("")) {
			return s.Path
		}
	}
	return before
}

// byTerm orders parts that are sorted by time. Terms count before times: a cut-off cluster goes on writing.
func byTerm(stored []flink.Stored) []flink.Stored {
	return slices.SortedStableFunc(slices.Values(stored), func(a, b flink.Stored) int { return cmp.Compare(b.Term(), a.Term()) })
}
