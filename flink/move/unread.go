package move

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Term is a term of a job that may have a newer state than the hub knows.
type Term struct {
	Cluster string // its uid
	Number  int32
	End     TermEnd
	Left    string // the state that a failover has taken from it, or would take now; empty: none is known
}

// TermEnd says how far the hub has read a term. A term that its agent has ended, or a search behind the fence has read, has none.
type TermEnd int

// The ends of a term that leave a doubt.
const (
	// TermForgotten is the term of the job's holder, whose agent has lost its record of it. Only a failover finds its state.
	TermForgotten TermEnd = iota + 1
	// TermUnread is a term whose snapshots a failover has yet to list, or never has.
	TermUnread
	// TermListed is a term that a failover has listed without a fence. Its cluster can still save more, and discard the rest.
	TermListed
)

// Terms are some terms of one job, the oldest first.
type Terms []Term

// Has reports whether a cluster has a term with some end.
func (all Terms) Has(cluster string, end TermEnd) bool {
	for _, t := range all {
		if t.Cluster == cluster && t.End == end {
			return true
		}
	}
	return false
}

// Unread are the terms that may have a newer state than the job's head. They follow from its moves, each of which is saved in the
// write that orders its start. head is the snapshot that the job would continue from; empty: only the last move counts.
func (w World) Unread(head string) Terms { return draftOf(w).findUnread(head) }

func (d *draft) findUnread(head string) (unread Terms) {
	j := d.job
	for _, m := range j.AllMoves() {
		if end := d.findEndOfSource(m, head); end != 0 {
			unread = append(unread, Term{Cluster: m.From, Number: m.Term, End: end, Left: m.StartsFrom()})
		}
	}
	own := Term{Cluster: j.Holder.ClusterUID, Number: j.Holder.Term}
	hasTriedHere := j.FailsOver() && j.Move.Phase == Preparing && own.Cluster == j.Move.To
	if hasTriedHere && !j.Move.LastStartFailed() {
		own.End = TermUnread
		own.Left = j.Move.StartsFrom()
		unread = append(unread, own)
	}
	if said := d.holderSaid(); said.RecordLost || said.WasForgotten || lostItsRecord(said.Status) {
		own.End = TermForgotten
		unread = append(unread, own)
	}
	return unread
}

// findEndOfSource returns 0 if a move has left no doubt, or if the job has saved since. Later moves only pass a snapshot on.
func (d *draft) findEndOfSource(m Move, head string) TermEnd {
	j := d.job
	isNewest := j.Move != nil && m.ArrivalTerm() == j.Move.ArrivalTerm()
	isUnsavedHere := isNewest && m.To == j.Holder.ClusterUID && !history.HasSavedIn(j.History, m.ArrivalTerm())
	isPassedOn := !isNewest && head != "" && flink.SamePath(m.StartsFrom(), head)
	hasNotReportedEnd := d.clusters[m.From].HasOrder && m.From != j.Holder.ClusterUID
	switch {
	case !m.IsFailover(), !isUnsavedHere && !isPassedOn:
		return 0
	case isUnsavedHere && m.Phase == Failed:
		return TermUnread
	case hasNotReportedEnd && !m.Final:
		return TermListed
	}
	return 0
}
