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
	for _, slot := range s.AllSlots().Used() {
		if isDeleted {
			notes = append(notes, DeletedSlotWords(slot))
			continue
		}
		notes = append(notes, fmt.Sprintf("Replication slot %s stays, and PostgreSQL keeps its log for it until the job is resumed. "+
			"Watch the server's disk. If the slot is dropped, the job misses changes.", slot.Name))
	}
	saysRetention := !isDeleted
	for _, source := range s.Sources {
		switch {
		case source.Slot != "":
		case source.IsTable && !isDeleted:
			notes = append(notes, snapshotWords(source))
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

// DeletedSlotWords tell of a slot that a deleted job leaves.
func DeletedSlotWords(slot flink.Slot) string {
	if slot.Shared {
		return fmt.Sprintf("Replication slot %s stays. Do not drop it: another job has a slot of that name, and may need it.", slot.Name)
	}
	return fmt.Sprintf("Replication slot %s stays, and PostgreSQL keeps its log for it until the disk is full. "+
		"If no other job reads it, and none will continue from this state, %s.", slot.Name, report.DropSlot(slot))
}

func snapshotWords(table flink.Source) string {
	kept := report.Span(table.Retention)
	if table.MostSnapshots > 0 {
		kept += fmt.Sprintf(", and at most %d of them", table.MostSnapshots)
	}
	return fmt.Sprintf("Table %s keeps snapshots for %s. If unread ones expire while the job rests, it must read the table again. "+
		"The option 'consumer-id' keeps them.", table.Topic, kept)
}

// SourcesAtEdit say what an edit means for the systems that a job reads.
func SourcesAtEdit(s flink.Status, before, after flink.Spec, now time.Time) []string {
	return append(slotsAtEdit(s.AllSlots(), before, after), sourcesAtRest(s, before, after, now)...)
}

// slotsAtEdit name the slots that an edit takes out of the text. A consent names all that may be left.
func slotsAtEdit(slots flink.Slots, before, after flink.Spec) (notes []string) {
	isConsent := after.StateChange != before.StateChange && after.StateChange.ID != ""
	unclearBefore := slots.NotReadBy(before)
	for _, slot := range slots.NotReadBy(after) {
		if isConsent || !slices.Contains(unclearBefore, slot) {
			notes = append(notes, report.SlotAtRiskWords(slot)+".")
		}
	}
	return notes
}

func sourcesAtRest(s flink.Status, before, after flink.Spec, now time.Time) []string {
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
	if from == "" || from == flink.FromNothing || isNewestAtRest(s, from) {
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
