package watch

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// Captures is what is known of a job's change capture.
type Captures struct {
	Slots      flink.Slots `json:",omitempty"`
	SlotsKnown bool        `json:",omitzero"`
	// Unpublished outlasts runs, since changes are missing once a table is published again.
	Unpublished []flink.Finding `json:",omitempty"`

	Run      flink.Run       `json:",omitzero"` // that has told what follows
	Vertices []string        `json:",omitempty"`
	Delays   []flink.Finding `json:",omitempty"` // of the kinds SourceWaits and FirstRead
}

// takeCaptures notes what an answer says of databases. It must come before Known is replaced.
func (r *Sources) takeCaptures(c Reader, a *flink.SourcesObserved, now time.Time) {
	if a.All == nil {
		r.Captures.Delays = nil
		return
	}
	next := Captures{Slots: slotsAfter(r.slots(), c, a, now), SlotsKnown: true}
	for _, source := range a.All {
		if !source.Captures {
			continue
		}
		next.Run, next.Vertices = c.Run, append(next.Vertices, source.Vertex)
		// Only a checkpoint shows the end of a first read.
		if source.FirstRead.Kind != "" && source.Waits.Kind == "" && c.TakesCheckpoints {
			next.Delays = append(next.Delays, placed(source.FirstRead, source, c, r.Captures.Delays, now))
		}
		if source.Waits.Kind != "" {
			next.Delays = append(next.Delays, placed(source.Waits, source, c, r.Captures.Delays, now))
		}
		next.Unpublished = append(next.Unpublished, r.takePublication(c, source, now)...)
	}
	next.Delays, next.Unpublished = diagnose.Listed(next.Delays), diagnose.Listed(next.Unpublished)
	r.Captures = next
}

// takePublication returns the finding that a source has now, if any. When such a finding ends, the rows of that time are skipped.
func (r *Sources) takePublication(c Reader, source flink.SourceObserved, now time.Time) []flink.Finding {
	earlier := r.Captures.Unpublished
	if source.Unpublished.Kind != "" {
		return []flink.Finding{placed(source.Unpublished, source, c, earlier, now)}
	}
	i := indexAtPlace(earlier, diagnose.AtSource(flink.Finding{Kind: flink.TableNotPublished}, c.SQL, source.Operator))
	switch readsAnew := source.Anew && !c.Sources.Begun; {
	case i < 0 || readsAnew:
		return nil
	case !source.IsPublished:
		return earlier[i : i+1]
	}
	gap := flink.Finding{Kind: flink.RowsSkipped, Cause: flink.CauseUnpublished, Origin: earlier[i].Origin}
	r.Add(Skip{Finding: placed(gap, source, c, nil, now)})
	return nil
}

// placed is a finding at its source, with the time at which it was first found.
func placed(f flink.Finding, source flink.SourceObserved, c Reader, earlier []flink.Finding, now time.Time) flink.Finding {
	f = diagnose.AtSource(f, c.SQL, source.Operator)
	f.Since, f.Vertex = now.UTC(), source.Vertex
	if i := indexAtPlace(earlier, f); i >= 0 {
		f.Since = earlier[i].Since
	}
	return f
}

func indexAtPlace(all []flink.Finding, f flink.Finding) int {
	return slices.IndexFunc(all, func(other flink.Finding) bool {
		return other.Kind == f.Kind && cmp.Or(other.Table, other.Operator) == cmp.Or(f.Table, f.Operator)
	})
}

// slotsAfter are the slots of a job after an answer. A slot that was left is forgotten when its database no longer has it.
func slotsAfter(before flink.Slots, c Reader, a *flink.SourcesObserved, now time.Time) flink.Slots {
	var used flink.Slots
	for _, source := range a.All {
		if source.Slot != "" {
			table := diagnose.AtSource(flink.Finding{}, c.SQL, source.Operator).Table
			used = append(used, flink.Slot{Name: source.Slot, Database: source.Database, Table: table})
		}
	}
	return slices.DeleteFunc(used.Leaving(before, now), func(slot flink.Slot) bool {
		existing, isTold := a.SlotsIn[slot.Database]
		return slot.IsLeft() && isTold && !slot.IsMasked() && !slices.Contains(existing, slot.Name)
	})
}

// slots also reads the record of an agent that kept them only as sources.
func (r *Sources) slots() flink.Slots {
	if r.Captures.SlotsKnown {
		return r.Captures.Slots
	}
	return flink.SlotsOf(r.Known)
}

// tellCaptures adds the slots to a status, and what keeps the sources of the current run from their changes.
func (r *Sources) tellCaptures(status *flink.Status, live flink.Run) {
	slots := r.slots()
	status.Slots, status.SlotsKnown = slots[:min(len(slots), flink.MaxReplicationSlots)], r.Captures.SlotsKnown
	var found []flink.Finding
	if !live.IsZero() && live == r.Captures.Run {
		found, status.Captures = r.Captures.Delays, r.Captures.Vertices
	}
	found = slices.Concat(r.Captures.Unpublished, found)
	if len(found) > 0 {
		status.Findings = diagnose.Listed(slices.Concat(status.Findings, found))
	}
}
