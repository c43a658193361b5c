package store

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Reported is a job with the fallback and the overrides that follow from the last report of the cluster that holds it.
func (s *Store) Reported(j Job, clusterUID string) Job {
	row, _ := s.StatusOf(clusterUID, j.UID)
	heard := j.Job
	heard.History = history.Heard(heard, row.Term, row.Forgotten)
	heard = fallback.Reported(heard, row.Status, row.Before != nil, s.History(j))
	j.Fallback, j.Overrides = heard.Fallback, heard.Overrides
	return j
}

// UndeletedSpec is the spec that an edited job came back with, while no version has run with its state since.
func (s *Store) UndeletedSpec(r Assignments, j Job) (spec flink.Spec, hasState bool) {
	isEdited := j.Generation > 1 && history.IsUndeleted(j.History) // a list asks for thousands of jobs, so this comes first
	if !isEdited || !history.RanOnlyBeforeDeletion(s.WithHistory(r, j).History) {
		return flink.Spec{}, false
	}
	return s.History(j)(1)
}

// History finds the specs of a job. It reads the disk only for an earlier generation that may still be there.
func (s *Store) History(j Job) fallback.History {
	return func(generation int32) (flink.Spec, bool) {
		if generation >= j.Generation || generation <= j.Generation-maxSpecs {
			return j.Spec, generation == j.Generation
		}
		// The job's next report has an unreadable one read again.
		saved, found, _ := readValue[Job](s.backend, tableHistory, historyKey(j.UID, int64(generation)))
		return saved.Spec, found
	}
}
