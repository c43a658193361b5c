package move

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	auto "github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Advance has the job's move or failover take the next step that follows from the reports. With Check, its check or witness.
type Advance struct{ Check bool }

func (e Advance) decide(d *draft) {
	m := d.job.Move
	if e.Check {
		m = d.job.Check
	}
	if m == nil || m.Over() {
		return
	}
	targetHasJob := !e.Check && !m.IsFailover() && (m.Phase == Starting || m.Phase == Returning)
	if targetHasJob && d.findUnread("").Has(m.To, TermForgotten) {
		FailOver{To: d.destination(*m), By: m.By}.decide(d)
		return
	}
	if m = new(*m); !d.open().Restart.IsOpen() {
		m.Wish = Wish{}
	}
	next, changed := d.rules(*m, d.facts(*m))
	if !changed {
		return
	}
	if d.writes.Note = string(next.Phase); next.Why != "" {
		d.writes.Note += ": " + next.Why
	}
	if e.Check {
		d.carryOutCheck(next.read())
		return
	}
	d.carryOutMove(next.read())
	// After a move or a canceled failover, an edit could start the job in the term of a lost cluster, which nothing fences.
	staysAtSource := next.Phase == Undoing && d.job.Holder.Term == next.Term
	isReplaced := d.clusters[next.From].Replaced && d.holderSaid().LastWords.State != flink.Finished
	if staysAtSource && isReplaced && d.findUnread("").Has(next.From, TermForgotten) {
		d.job.Move = new(next.Abort(d.now, next.Why))
		FailOver{To: next.From, By: "hub"}.decide(d)
	}
}

// destination is the cluster in which a move is to end.
func (d *draft) destination(m Move) string {
	if goesBack := m.Phase == Returning || m.Canceled; goesBack && !d.clusters[m.From].Lost() {
		return m.From
	}
	return m.To
}

func (d *draft) facts(m Move) Facts {
	j, from, to := d.job, d.clusters[m.From], d.clusters[m.To]
	source, target := d.said(m.From, m.Term), d.said(m.To, m.ArrivalTerm())
	if c := &target.Status.Check; target.Refused && c.ID != m.Request() {
		c.ID, c.Done, c.Message = m.Request(), true, target.Refusal
	}
	if !to.Agent.Known && m.Phase == Releasing && j.Fallback.For(j.Spec) != (flink.Fallback{}) {
		source = Report{} // the next order depends on the target's release: wait until it has reconnected
	}
	becomesStateful := m.Spec != nil && m.Spec.Stateful() && m.Phase != Returning
	// The next order takes the last report into account, and that can tell of a return to a version with state.
	runsWithState := j.RunningSpec().Stateful() || d.reported().RunningSpec().Stateful()
	sign := target.Status.Inventory.Sign
	mayHaveStartedEmpty := m.IsFailover() && sign.Run > 0 && flink.IsNothing(sign.Origin) // only then are the job's specs read
	return Facts{
		Source: source.Status, Target: target.Status, SourceGone: !from.HasOrder || from.Removed, TargetGone: !to.HasOrder || to.Removed,
		Stateful: runsWithState || becomesStateful, Suspended: j.Spec.State == flink.StateSuspended, Now: d.now,
		Named:               append(history.NamedByJob(j.Job), j.Spec.StartFrom.Snapshot),
		RestartCanWait:      d.keepsHistories(m.To) && d.open().Restart.IsOpen(),
		ArrivesSuspended:    cmp.Or(m.Spec, &j.Spec).State == flink.StateSuspended,
		KeepsHead:           d.keepsHeads(m.To),
		Head:                j.History.Head,
		OrderedStateless:    mayHaveStartedEmpty && d.hasOrderedStatelessSince(source.Status.ObservedGeneration),
		nextUnheard:         d.nextUnheard(m, target.Status),
		CalledOff:           calledOff(j.History),
		endedOrigin:         endedByPerson(j.History, sign.Origin),
		sourceHadRestart:    d.open().Restart.IsOpen() && d.open().Restart.At.Before(m.Began),
		arrivedEmpty:        d.pendingArrival().Kind == flink.IntentStartEmpty,
		MayHaveRunElsewhere: m.Phase == Releasing && d.mayHaveRunElsewhere(m.To),
		ChangesStorage:      m.IsFailover() && !m.Ready && auto.ChangesStorage(j.Job, source.Status, d.history(j.Job)),
	}
}

// hasOrderedStatelessSince reports whether a generation or a later one is stateless.
func (d *draft) hasOrderedStatelessSince(generation int32) bool {
	specOf := d.history(d.job.Job)
	for g := d.job.Generation; g >= generation; g-- {
		spec, isKnown := specOf(g)
		if !isKnown || !spec.Stateful() {
			return isKnown
		}
	}
	return false
}

// Cancel has a job that is moving stay where it was, or go back.
type Cancel struct{}

func (Cancel) decide(d *draft) { d.job.Move = asCanceled(d.job.Move) }

func asCanceled(m *Move) *Move {
	m = new(*m)
	m.Canceled = true
	return m
}

// Delete ends the move and the check of a job that is being deleted, and whose move has nowhere to go back to. After a failover the
// target confirms the deletion, since the lost cluster may never do so.
type Delete struct{ Policy flink.DeletePolicy }

func (e Delete) decide(d *draft) {
	defer DropCheck{}.decide(d) // once the job is gone, nothing would end the run there
	j := &d.job
	if !j.FailsOver() {
		d.abandonMove("")
		return
	}
	m := j.Move.Abort(d.now, "the job was deleted")
	j.Move, j.Holder.ClusterUID, j.Holder.Term = &m, m.To, m.ArrivalTerm()
	deleted := tombstone(j.Job)
	if e.Policy == flink.DeleteOrphan {
		deleted.Policy = e.Policy
	}
	if !m.Replaces() {
		d.dismiss(deleted, m.From, m.Term)
	}
}

// abandonMove ends a move that a lost cluster had a part in. Each end forgets the job, but for its holder and its next target.
func (d *draft) abandonMove(next string) {
	m := d.job.Move
	if m == nil || m.Settled() {
		return
	}
	for _, end := range []flink.Assignment{{ClusterUID: m.From, Term: m.Term}, {ClusterUID: m.To, Term: m.ArrivalTerm()}} {
		if end.ClusterUID != d.job.Holder.ClusterUID && end.ClusterUID != next {
			d.order(tombstone(d.job.Job), end.ClusterUID, end.Term)
		}
	}
}
