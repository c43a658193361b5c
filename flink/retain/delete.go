package retain

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

const stillNeeded = "Snapshot %s is not deleted: a job may still need it"

// deletions are the parts to delete now, the oldest first. The spec's rules and people's requests pass the same guards.
func (f Facts) deletions() (names []string, denied string) {
	if !f.Own {
		return nil, ""
	}
	old := map[string]bool{}
	for _, s := range f.renewed() {
		old[s.Name] = true
	}
	if keep, all := f.kept(); !all {
		for _, s := range f.beyond(keep) {
			old[s.Name] = true
		}
	}
	forbidden := f.forbidden()
	for _, s := range slices.Backward(f.Stored) {
		switch {
		case !old[s.Name] && !f.asks(flink.DeleteSnapshot, s.Name):
		case s.InUse:
			denied = fmt.Sprintf(stillNeeded, s.Name)
		case forbidden != "":
			denied = forbidden
		case f.knowsAllPins():
			names = append(names, s.Name)
		}
	}
	return names, denied
}

// sweeps reports whether released files are to be deleted now. It has the guards of other deletions.
func (f Facts) sweeps() bool {
	return f.sweepIsDue() && f.Own && f.forbidden() == "" && f.knowsAllPins()
}

func (f Facts) sweepIsDue() bool { return f.Released > 0 && f.Now.Sub(f.SweptAt) >= sweepEvery }

// forbidden says why nothing may be deleted; empty: no such reason exists.
func (f Facts) forbidden() string {
	switch {
	case f.Scattered:
		return "Snapshots are not deleted: with s3.entropy.key, their files have no directory of their own"
	case f.superseded():
		return "Snapshots are not deleted: the state storage shows that the job has continued in another cluster"
	}
	return ""
}

// knowsAllPins is false while a failover or another job may need a part without this agent knowing. That holds for parts that the
// hub never listed too: a person can find them in the state storage.
func (f Facts) knowsAllPins() bool { return f.CutOff.IsZero() }

// kept is how many snapshots stay by the spec and by the prunes that are asked for.
func (f Facts) kept() (keep int, all bool) {
	keep, all = f.Order.Spec.Snapshots.Kept()
	all = all || f.Damaged || f.OnTrial // an old one may be the only way back
	for _, r := range f.Order.Requests {
		if p, ok := r.Prune(); ok && !p.DryRun && f.Now.Before(r.NotAfter) && (all || int(p.Keep) < keep) {
			keep, all = int(p.Keep), false
		}
	}
	return keep, all
}

// beyond are the parts that go if the newest so many stay. A damaged snapshot takes the place of no other one. It stays while
// it is among the newest, since a person may restore its file.
func (f Facts) beyond(keep int) (old []flink.Stored) {
	damaged, renewed := keep, f.renewed()
	for _, s := range byTerm(f.Stored) {
		switch {
		case s.InUse || s.Asked:
		case IsIndependent(s.Name) && s.Independent:
		case slices.Contains(renewed, s):
			old = append(old, s)
		case !s.Damage.IsZero() && min(keep, damaged) > 0:
			damaged--
		case s.Damage.IsZero() && s.Path != "" && keep > 0:
			keep--
		case s.Independent:
		default:
			old = append(old, s)
		}
	}
	return old
}

// results are those of the deletions and prunes that are done or cannot be done.
func (f Facts) results() (all []flink.SnapshotResult) {
	for _, r := range f.Order.Requests {
		if r.Verb != flink.DeleteSnapshot || !f.Now.Before(r.NotAfter) {
			continue
		}
		result, over := f.deleted(r.Target)
		if p, ok := r.Prune(); ok {
			result, over = f.pruned(p)
		}
		if result.ID = r.ID; over {
			all = append(all, result)
		}
	}
	return all
}

func (f Facts) deleted(name string) (r flink.SnapshotResult, over bool) {
	switch i := slices.IndexFunc(f.Stored, func(s flink.Stored) bool { return s.Name == name }); {
	case i < 0:
		return flink.SnapshotResult{Refused: f.unread()}, true
	case f.Stored[i].InUse:
		r.Refused = fmt.Sprintf(stillNeeded, name)
	default:
		r.Refused = f.forbidden()
	}
	return r, r.Refused != ""
}

func (f Facts) pruned(p flink.Prune) (r flink.SnapshotResult, over bool) {
	old := f.beyond(int(p.Keep))
	switch {
	case f.forbidden() != "":
		return flink.SnapshotResult{Refused: f.forbidden()}, true
	case (len(old) > 0 || f.sweepIsDue()) && !p.DryRun:
		return r, false
	}
	r.Refused = f.unread()
	for _, s := range old {
		if r.Count, r.Bytes = r.Count+1, r.Bytes+s.Bytes; r.Count <= flink.MaxResultNames {
			r.Names = append(r.Names, s.Name)
		}
	}
	return r, true
}

// unread says that an answer would be incomplete; empty: the whole storage was read.
func (f Facts) unread() string {
	if f.More == 0 {
		return ""
	}
	return fmt.Sprintf("The oldest %d snapshots cannot be read until some of the newest %d are deleted", f.More, len(f.Stored))
}
