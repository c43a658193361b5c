package move

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// A cluster that is only cut off keeps running a job without a fence, and soon discards the checkpoint that a failover found. So until
// the job has a snapshot of its own, its state is whatever is newest in the lost term.

// foundBy is the last failover that found a checkpoint.
func foundBy(earlier []Move, snapshot string) (Move, bool) {
	_, checkpoint := flink.CheckpointID(snapshot)
	for _, m := range slices.Backward(earlier) {
		if term := termOf(snapshot); checkpoint && m.Kind == Rescue && m.Snapshot == snapshot {
			return m, m.Chosen == "" && !m.Final && term > 0 && (term == m.Term || term == m.EarlierTerm)
		}
	}
	return Move{}, false
}

// After is a failover that also looks in the term that an earlier one took the job's snapshot from.
func (m Move) After(earlier []Move) Move {
	if _, ok := foundBy(earlier, m.Snapshot); ok {
		m.EarlierTerm = termOf(m.Snapshot)
	}
	return m
}

// Repeat is the failover to do again, if a status says that the job cannot start since the checkpoint of that failover is gone.
// The caller adds the target.
func Repeat(earlier []Move, j flink.Job, st flink.Status) (Move, bool) {
	if st.State != flink.Failed || st.Situation != "StartImpossible" || st.RecordedRestart < j.Restart {
		return Move{}, false
	}
	m, ok := foundBy(earlier, cmp.Or(st.Snapshot.Path, j.RestartFrom))
	namedOther := j.RestartFrom != "" && j.RestartFrom != m.Snapshot
	return Move{
		Kind: Rescue, From: m.From, Term: m.Term, EarlierTerm: m.EarlierTerm, By: m.By, Below: m.Below, StopsAt: st.AsOf,
		Snapshot: m.Snapshot, SnapshotAt: m.SnapshotAt, Unusable: m.Snapshot, UnusableWhy: st.Message,
	}, ok && snapshotMissing(st) && !namedOther && m.Unusable != m.Snapshot
}

// snapshotMissing reports whether a status says that the job could not read the snapshot to start from.
func snapshotMissing(st flink.Status) bool {
	return st.Condition(flink.ConditionStalled).Reason == "SnapshotMissing" ||
		failure.ClassifyCause(&flink.Cause{Message: st.Message}, failure.AtRestore).OfSnapshot()
}

// termOf is the term that wrote a snapshot; 0: its path does not tell.
func termOf(snapshot string) int32 {
	_, part, _ := flink.PartOf(snapshot)
	return flink.Stored{Name: part}.Term()
}
