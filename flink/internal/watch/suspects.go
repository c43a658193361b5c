package watch

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/blame"
)

// Suspects are the records at which a job has failed lately, the newest first. Parallel tasks can take turns.
type Suspects struct {
	Places [4]string          `json:",omitzero"`
	Proven flink.FailedRecord `json:",omitzero"` // the job has failed there twice
}

func (s Suspects) after(record flink.FailedRecord) Suspects {
	switch {
	case !record.IsProven():
	case slices.Contains(s.Places[:], record.Place):
		s.Proven = record
	default:
		s.Proven = flink.FailedRecord{}
		copy(s.Places[1:], s.Places[:])
		s.Places[0] = record.Place
	}
	return s
}

// isOfTheProgram reports whether a record can be the cause of the failures.
func (f Instability) isOfTheProgram() bool {
	v := f.verdict()
	return v.Kind != failure.Transient && !v.Outside() && !OfProcess(f.Cause)
}

// IsStuckAtRecord reports whether the job gets no further than some record.
func (f Instability) IsStuckAtRecord() bool {
	return f.Lasts() && (f.Suspects.Proven.IsProven() || f.Count >= lossesInLoop && f.isOfTheProgram())
}

// maxRanges is the number of partitions that an explanation names.
const maxRanges = 8

// Unsaved names the offsets that Kafka had beyond the saved positions, after an answer. It does so only while the job fails, since
// the range of a healthy job is soon out of date.
func (f Instability) Unsaved(before string, a *flink.SourcesObserved) string {
	ranges := a.Unsaved
	if more := len(ranges) - maxRanges; more > 0 {
		ranges = append(ranges[:maxRanges:maxRanges], fmt.Sprintf("and %d more", more))
	}
	switch {
	case f.Count == 0:
		return ""
	case a.Asking:
		return before
	}
	return strings.Join(ranges, "; ")
}

// relatedSkips is for how long after a skip another bad record is taken as one of many.
const relatedSkips = 24 * time.Hour

// Blame adds to the explanation of a job that keeps failing which records can be the cause. sinceSkip is the age of its last skip.
func (f Instability) Blame(e flink.Explanation, spec flink.Spec, unsaved string, sinceSkip time.Duration) flink.Explanation {
	if isTold := f.Lasts() && e.Quote.Exception == f.Cause.Class; !isTold || !f.isOfTheProgram() {
		return e
	}
	return blame.Explain(e, blame.Facts{
		SQL: spec.SQL, Cause: f.Cause, Failures: f.Count, Proven: f.Suspects.Proven, Unsaved: unsaved,
		MayCheck: spec.Check != flink.CheckNever, HasOthers: f.Suspects.Places[1] != "" || sinceSkip < relatedSkips,
	})
}
