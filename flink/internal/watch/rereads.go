package watch

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Rereads is what is known of first reads that began again. A sink without transactions keeps the rows of the earlier attempt.
type Rereads struct {
	// Last names the last such attempt; empty: there was none since the job began without state.
	Last string `json:",omitempty"`
	// AtRisk is the finding that holds if the read of the current run begins again. A new JobManager in that run would not tell.
	AtRisk flink.Finding `json:",omitzero"`
}

func hasReadTables(a *flink.SourcesObserved) bool {
	return !a.Asking && !slices.ContainsFunc(a.All, func(source flink.SourceObserved) bool { return source.FirstRead.Kind != "" })
}

// takeRereads keeps one finding, for the last read that began again without taking back the old rows.
func (r *Sources) takeRereads(c Reader, a *flink.SourcesObserved, now time.Time) {
	atRisk := r.Rereads.AtRisk
	r.Rereads.AtRisk = flink.Finding{}
	if a.All == nil {
		if atRisk.Kind != "" && c.Sources.Begun {
			atRisk.Since = now.UTC()
			r.noteReread(atRisk, nameAttempt(c, 0))
		}
		return
	}
	attempts := 0
	for _, source := range a.All {
		attempts = max(attempts, source.Reads.Attempts)
	}
	repeats := func(attempts int) bool { return attempts > 1 || attempts == 1 && c.Sources.FollowsBrokenRead }
	if repeats(attempts) {
		r.Rereads.Last = nameAttempt(c, attempts)
	}
	for _, source := range a.All {
		reads := source.Reads
		if reads.Sinks == "" || reads.Retracts {
			continue
		}
		found := placed(flink.Finding{Kind: flink.RowsMayBeSkipped, Cause: flink.CauseReadAgain, Origin: reads.Sinks}, source, c, nil, now)
		if repeats(reads.Attempts) || reads.LeftOldRows && r.Rereads.Last != "" {
			r.noteReread(found, r.Rereads.Last)
		}
		if source.FirstRead.Kind != "" {
			r.Rereads.AtRisk = found
			r.Rereads.AtRisk.Since = time.Time{} // each change of the record costs a write
		}
	}
}

func nameAttempt(c Reader, attempt int) string {
	return fmt.Sprintf("%d/%d/%d", c.Run.Term, c.Run.Run, attempt)
}

// noteReread replaces the finding of an earlier attempt, so that a job that keeps failing displaces no other gap.
func (r *Sources) noteReread(found flink.Finding, attempt string) {
	isReread := func(s Skip) bool { return s.Cause == flink.CauseReadAgain }
	if i := slices.IndexFunc(r.Skips, isReread); i < 0 || r.Skips[i].Position != attempt {
		r.Skips = slices.DeleteFunc(slices.Clone(r.Skips), isReread)
		r.Add(Skip{found, attempt})
	}
}
