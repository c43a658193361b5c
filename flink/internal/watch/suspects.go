package watch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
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

// IsOfTheProgram reports whether a record can be the cause of the failures.
func (f Instability) IsOfTheProgram() bool {
	v := f.verdict()
	return v.Kind != failure.Transient && !v.Outside() && !OfProcess(f.Cause)
}

// IsStuckAtRecord reports whether the job gets no further than some record.
func (f Instability) IsStuckAtRecord() bool {
	return f.Lasts() && (f.Suspects.Proven.IsProven() || f.Count >= lossesInLoop && f.IsOfTheProgram())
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
