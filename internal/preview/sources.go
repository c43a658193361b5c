package preview

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// SourcesAtStop say what a job that stops leaves in the systems that it reads.
func SourcesAtStop(s flink.Status, isDeleted bool) (notes []string) {
	saysRetention := !isDeleted
	for _, source := range s.Sources {
		switch {
		case source.Shared && isDeleted:
			notes = append(notes, fmt.Sprintf("Replication slot %s stays. Do not drop it: another job has a slot of that name, and may need it.", source.Slot))
		case source.Slot != "" && isDeleted:
			notes = append(notes, fmt.Sprintf("Replication slot %s stays, and PostgreSQL keeps its log for it until the disk is full. "+
				"If no job will continue from this state, drop the slot with pg_drop_replication_slot.", source.Slot))
		case source.Slot != "":
			notes = append(notes, fmt.Sprintf("Replication slot %s stays, and PostgreSQL keeps its log for it until the job is resumed. "+
				"Watch the server's disk. If the slot is dropped, the job misses changes.", source.Slot))
		case saysRetention:
			saysRetention = false
			notes = append(notes, fmt.Sprintf("Topic %s keeps records for %s. If the job rests for longer, it skips rows.", source.Topic, report.Span(source.Retention)))
		}
	}
	isUnknown := slices.ContainsFunc(s.Findings, func(f flink.Finding) bool { return f.Cause == flink.CauseNoRetention })
	if isUnknown && !isDeleted {
		notes = append(notes, "It is not known for how long some topics keep their records. If the job rests for longer, it skips rows.")
	}
	return notes
}

// SourcesAtEdit say what it means for the systems that a job reads if an edit suspends or resumes it.
func SourcesAtEdit(s flink.Status, before, after flink.Spec, now time.Time) []string {
	wasSuspended, isSuspended := before.State == flink.StateSuspended, after.State == flink.StateSuspended
	if isSuspended && !wasSuspended {
		return SourcesAtStop(s, false)
	}
	if f, nears := s.RetentionAtRest(now); nears && !isSuspended {
		return []string{report.RetentionWords(f) + "."}
	}
	return nil
}

// SourcesAtOlderSnapshot say which sources cannot give their rows again if a job starts from an earlier snapshot.
func SourcesAtOlderSnapshot(s flink.Status, from string) (notes []string) {
	isNewest := s.State == flink.Suspended && flink.SamePath(from, s.Snapshot.Path)
	if from == "" || from == flink.FromNothing || isNewest {
		return nil
	}
	for _, source := range s.Sources {
		if source.Slot != "" {
			notes = append(notes, fmt.Sprintf("Replication slot %s cannot go back. The changes that the job has read since that snapshot "+
				"will be missing from its state, until its sources are replayed.", source.Slot))
		}
	}
	return notes
}
