package store

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

// Assignments is a view, or a write under way.
type Assignments interface {
	Assignment(jobUID string) (flink.Assignment, bool)
}

// WithHistory is a job with all that its agent has reported of its history. The saved one is as old as the job's last order.
func (s *Store) WithHistory(r Assignments, j Job) Job {
	holder, _ := r.Assignment(j.UID)
	row, _ := s.StatusOf(holder.ClusterUID, j.UID)
	j.Job = move.Job{Job: j.Job, Holder: holder, Move: j.Move, Wish: j.Wish}.WithHistory(row.Report())
	return j
}

// Report is the row as package move reads it.
func (r StatusRow) Report() move.Report {
	last := r.LastWords()
	return move.Report{
		Term: r.Term, Status: r.Status, RecordLost: r.Before != nil, WasForgotten: r.WasForgotten, Forgotten: r.Forgotten,
		LastWords: flink.Status{State: last.State, Snapshot: last.Snapshot, Links: flink.Links{CheckpointsDir: last.CheckpointsDir}, AsOf: last.AsOf},
	}
}

// MayHaveRun reports whether an agent without a record of an order must expect that the job has run in its term. A cluster that has
// stood by for a job can start it, and be lost before it has said so.
func (s *Store) MayHaveRun(order FeedRow) bool {
	said, isTold := s.StatusOf(order.ClusterUID, order.UID)
	if !isTold || said.Term != order.Term {
		return order.MayHaveRun
	}
	if order.MayHaveRun || said.Status.Run > 0 || said.Before != nil { // an agent that has lost the job's record names no run
		return true
	}
	j, _ := s.View().Job(order.UID)
	arrival := history.OpenIn(j.History).Arrival
	hasArrived := j.Move != nil && j.Move.To == order.ClusterUID && arrival.Term == order.Term
	isToldToStart := j.Move != nil && j.Move.Phase == move.Starting && j.Move.ArrivalTerm() == order.Term
	return (hasArrived || isToldToStart) && j.Spec.State != flink.StateSuspended
}
