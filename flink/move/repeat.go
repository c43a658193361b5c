package move

import (
	"cmp"
	"path"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

// A cluster that is only cut off keeps running a job without a fence, and soon discards the checkpoint that a failover found. So until
// the job has a snapshot of its own, its state is whatever is newest in the lost term.

// SearchAgain repeats a failover if the job needs the checkpoint that it found, and that is gone.
type SearchAgain struct{}

func (SearchAgain) decide(d *draft) {
	j := &d.job
	checking := j.Check != nil && j.Check.Phase == Preparing
	moving := j.Move != nil && !j.Move.Settled()
	busy := moving || j.Deleting || j.FailsOver()
	if busy || checking {
		return
	}
	m, due := Repeat(j.searches(), j.Job, d.holderSaid().Status)
	if !due {
		return
	}
	m.ID, m.To, m.Arrival, m.TargetRestart = retain.FreshID(j.Requests, d.now), j.Holder.ClusterUID, d.nextTerm(), j.Restart+1
	j.Earlier, d.writes.Note = j.AllMoves(), "again, since its snapshot is gone: "+m.Snapshot
	d.carryOutMove(Begin(m, d.now).read())
}

// ReplaceableAnnotation is on the orders of a job that StartsFromReplaceable. So that outlasts a restore of the hub.
const ReplaceableAnnotation = "waterwheel.dev/replaceable-checkpoint"

// StartsFromReplaceable reports whether the job is to start from a checkpoint that a failover found, and the lost cluster may discard.
func (j Job) StartsFromReplaceable() bool {
	m, replaceable := foundBy(j.searches(), history.LastNamed(j.Job))
	return replaceable && m.Ready
}

// searches are the job's moves, after the failover of which a restored hub knows only the result.
func (j Job) searches() []Move {
	if j.Replaceable == "" {
		return j.AllMoves()
	}
	below := flink.AddressOf(j.Replaceable).JobDirectory(j.UID).String()
	lost := Move{Kind: Rescue, From: j.Holder.ClusterUID, Term: termOf(j.Replaceable), By: "hub", Below: below, Snapshot: j.Replaceable, Ready: true}
	return append([]Move{lost}, j.AllMoves()...)
}

// foundBy is the last failover that found a checkpoint, and whether the lost cluster may have replaced that since.
func foundBy(earlier []Move, snapshot string) (m Move, replaceable bool) {
	_, checkpoint := flink.CheckpointID(snapshot)
	for _, m := range slices.Backward(earlier) {
		if checkpoint && m.IsFailover() && sameSnapshot(m.Snapshot, snapshot) {
			term := termOf(snapshot)
			isOwn := !flink.AddressOf(snapshot).JobDirectory(path.Base(m.Below)).IsZero() // an undeleted job counts its terms anew
			ofLostTerm := isOwn && term > 0 && (term == m.Term || term == m.EarlierTerm)
			return m, m.Chosen == "" && !m.Final && ofLostTerm
		}
	}
	return Move{}, false
}

// termFoundIn is the lost term that an earlier failover took a snapshot from, if that may have newer ones; otherwise 0.
func termFoundIn(earlier []Move, snapshot string) int32 {
	if _, replaceable := foundBy(earlier, snapshot); replaceable {
		return termOf(snapshot)
	}
	return 0
}

// After is a failover that also looks in the term that an earlier one took the job's snapshot from.
func (m Move) After(earlier []Move) Move {
	m.EarlierTerm = cmp.Or(termFoundIn(earlier, m.Snapshot), m.EarlierTerm)
	return m
}

// Repeat is the failover to do again, if a status says that the job cannot start since the checkpoint of that failover is gone.
// The caller adds the target.
func Repeat(earlier []Move, j flink.Job, st flink.Status) (Move, bool) {
	if st.State != flink.Failed || st.Situation != string(plan.StartImpossible) || st.RecordedRestart < j.Restart {
		return Move{}, false
	}
	named := history.LastNamed(j)
	m, replaceable := foundBy(earlier, cmp.Or(st.Snapshot.Path, named))
	asked := cmp.Or(history.OpenIn(j.History).Restart.From, named) // a restart can stay open beside the state that the job came with
	namedOther := asked != "" && !sameSnapshot(asked, m.Snapshot)
	untried := !namedOther && m.Unusable != m.Snapshot && !refusesRestart(j.History, st)
	return Move{
		Kind: Rescue, From: m.From, Term: m.Term, EarlierTerm: m.EarlierTerm, By: m.By, Below: m.Below, StopsAt: st.AsOf,
		Snapshot: m.Snapshot, SnapshotAt: m.SnapshotAt, Unusable: m.Snapshot, UnusableWhy: st.Explained().Detail, Missing: true,
	}, replaceable && untried && snapshotMissing(st)
}

// refusesRestart reports whether a job stands still by the refusal that has ended its last restart. That says nothing of its own state.
// An agent of 1.0 does not tell when it has gone on to look for the job's own snapshot.
func refusesRestart(h flink.History, st flink.Status) bool {
	if st.Explained().LacksOwnSnapshot {
		return false
	}
	last := history.Last(h, flink.Intent.IsRestart)
	hasEndedWithIt := !last.ClosedAt.Before(st.Condition(flink.ConditionStalled).LastTransitionTime)
	isRefusedChoice := last.Outcome == flink.IntentRefused && last.From != ""
	return isRefusedChoice && (hasEndedWithIt || sameSnapshot(st.Restored.Intended, last.From))
}

const reasonSnapshotMissing = "SnapshotMissing"

// snapshotMissing reports whether a status says that the job could not read the snapshot to start from.
func snapshotMissing(st flink.Status) bool {
	q := st.Explained().Quote
	atRestore := failure.ClassifyCause(&flink.Cause{Class: q.Exception, Message: q.Text}, failure.AtRestore)
	return st.Condition(flink.ConditionStalled).Reason == reasonSnapshotMissing || failure.Verdict{ID: q.ID}.OfSnapshot() || atRestore.OfSnapshot()
}

// lostItsRecord reports whether a status comes from an agent that knows nothing of the job's earlier runs.
func lostItsRecord(st flink.Status) bool {
	return st.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost
}
