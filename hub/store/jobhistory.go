package store

import (
	"github.com/waterwheel-io/waterwheel/flink"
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
		Term: r.Term, Status: r.Status, RecordLost: r.Before != nil, Forgotten: r.Forgotten,
		LastWords: flink.Status{State: last.State, Snapshot: last.Snapshot, Links: flink.Links{CheckpointsDir: last.CheckpointsDir}, AsOf: last.AsOf},
	}
}
