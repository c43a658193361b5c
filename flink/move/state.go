package move

import (
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

func (f *failover) chooseState(facts Facts) {
	if f.Chosen != "" {
		if f.Chosen == f.Unusable {
			f.askAgain(facts.Now, f.UnusableWhy)
			return
		}
		f.Ready = true
		f.enter(Starting, facts.Now, "")
		return
	}
	path, at, found := f.newest(facts.Target.Inventory, facts)
	if f.Final && !f.mayLeave(path) {
		path, at, found = f.Snapshot, f.SnapshotAt, true
	}
	switch sign := f.sign(facts.Target); {
	case !found:
		f.askAgain(facts.Now, "its storage does not have the job's newest snapshot "+f.Snapshot)
	case path == f.Unusable && path != "":
		f.askAgain(facts.Now, f.UnusableWhy)
	default:
		f.Snapshot, f.SnapshotAt, f.Ready, f.Final = path, at, true, sign.Marked && sign.State != "" && f.Storage != flink.StorageCopy
		f.enter(Starting, facts.Now, "")
	}
}

func (f *failover) origin(s flink.LifeSign) string {
	if _, ok := flink.AddressOf(s.Origin).Below(flink.AddressOf(f.Below)); ok {
		return s.Origin
	}
	return f.Snapshot
}

func (f *failover) mayLeave(other string) bool {
	if termOf(other) > f.Term {
		return true
	}
	was, chose := flink.CheckpointID(f.Snapshot)
	now, found := flink.CheckpointID(other)
	return f.Missing && chose && found && now < was && path.Dir(other) == path.Dir(f.Snapshot)
}

func (f *failover) newest(have flink.Inventory, facts Facts) (path string, at time.Time, found bool) {
	if !facts.Stateful {
		return "", time.Time{}, true
	}
	byTerm, sign := retain.Newest(have.Stored), f.sign(facts.Target)
	if last := slices.Max(append(slices.Collect(maps.Keys(byTerm)), 0)); f.Term < last && last < f.Arrival {
		return byTerm[last].Path, byTerm[last].At, true // an earlier try of this failover has run
	}
	best, ok := byTerm[f.Term]
	switch {
	case sign.Origin != "" && best.Writer("").Run < sign.Run: // its last run has given up what the one before saved later
		return f.origin(sign), time.Time{}, true
	case ok:
		return best.Path, best.At, true
	}
	if best, ok := byTerm[f.EarlierTerm]; ok && f.EarlierTerm > 0 {
		return best.Path, best.At, true
	}
	ours := f.Below != "" && strings.HasPrefix(f.Snapshot, f.Below+"/")
	there := slices.ContainsFunc(have.Stored, func(s flink.Stored) bool { return strings.HasPrefix(f.Snapshot, f.Below+"/"+s.Name+"/") })
	unlisted := have.More > 0 && termOf(f.Snapshot) < f.Term // an old one that the term began with
	return f.Snapshot, f.SnapshotAt, !ours || there || unlisted
}
