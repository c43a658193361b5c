package sim

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// ExpireRows has the sources delete the rows after all present snapshots. A run that starts from one of these skips rows.
func (s *Storage) ExpireRows() {
	defer s.lock()()
	s.expired = time.Now()
}

// tellSources adds the gap that a job found at its start.
func (j *job) tellSources(q flink.RESTQuery, o *flink.JobObserved) {
	j.tellClaims(q, o)
	if !q.Sources || !j.skipped {
		return
	}
	gap := flink.Finding{Kind: flink.RowsSkipped, Cause: flink.CauseRetention, Origin: "clicks", Count: 100}
	o.Sources = &flink.SourcesObserved{All: []flink.SourceObserved{{Operator: "source", Gap: gap, Position: j.launch.Run.Name()}}}
}
