package flink

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// MaxReplicationSlots bounds the slots in a status.
const MaxReplicationSlots = 32

// SlotMayRest is for how long a slot can rest before its job needs a person.
const SlotMayRest = time.Hour

// Slot is a replication slot. PostgreSQL keeps its log for a slot until a reader confirms that log, or the slot is dropped.
type Slot struct {
	Name     string
	Database string    `json:",omitempty"` // as HOST:PORT/NAME; empty: not known
	Table    string    `json:",omitempty"` // of SQL, that reads it
	LeftAt   time.Time `json:",omitzero"`  // since when no source of the job reads it; zero: one does
	Term     int32     `json:",omitzero"`  // in which it was told, if the hub has kept it from an earlier one
	Shared   bool      `json:"-"`          // another job needs it; the hub sets it
}

// IsLeft reports whether the job no longer has a source for the slot.
func (s Slot) IsLeft() bool { return !s.LeftAt.IsZero() }

// IsMasked reports whether a secret hides the slot's name, or a part of it.
func (s Slot) IsMasked() bool { return strings.Contains(s.Name, secret.Masked) }

// Slots are those that a job reads, and then those that it has left, the newest first.
type Slots []Slot

// SlotsOf are the slots of some sources, for an agent or a run that tells no more of them.
func SlotsOf(sources []Source) (all Slots) {
	for _, source := range sources {
		if source.Slot != "" {
			all = append(all, Slot{Name: source.Slot, Shared: source.Shared})
		}
	}
	return all
}

// Used are the slots that belong to a source.
func (s Slots) Used() Slots { return slices.DeleteFunc(slices.Clone(s), Slot.IsLeft) }

// LeftAfter are the slots that were left behind after a time.
func (s Slots) LeftAfter(t time.Time) Slots {
	return slices.DeleteFunc(slices.Clone(s), func(slot Slot) bool { return !slot.LeftAt.After(t) })
}

// Leaving adds to the present slots of a job the earlier ones that they lack, as left behind.
func (s Slots) Leaving(earlier Slots, now time.Time) Slots {
	left := earlier.lackedBy(s)
	for i := range left {
		left[i].LeftAt = cmp.Or(left[i].LeftAt, now.UTC())
	}
	return s.with(left)
}

func (s Slots) with(more Slots) Slots {
	all := slices.Concat(s, more)
	used, left := all.Used(), all.LeftAfter(time.Time{})
	slices.SortStableFunc(left, func(a, b Slot) int { return b.LeftAt.Compare(a.LeftAt) })
	return slices.Concat(used, left)[:min(len(all), MaxReplicationSlots)]
}

// pairings are tried in this order. A slot in use must never be called left, so the later ones allow for a server with several
// addresses, and for a name that is masked while the secrets of its run are not known.
var pairings = []func(a, b Slot) bool{
	func(a, b Slot) bool { return a.Name == b.Name && a.Database == b.Database },
	func(a, b Slot) bool { return a.Name == b.Name },
	func(a, b Slot) bool { return !a.IsLeft() && !b.IsLeft() && (a.IsMasked() || b.IsMasked()) },
}

// lackedBy pairs slots one to one, since names can repeat or be withheld.
func (s Slots) lackedBy(others Slots) Slots {
	lacked, free := slices.Clone(s), slices.Clone(others)
	for _, arePair := range pairings {
		var unpaired Slots
		for _, slot := range lacked {
			i := slices.IndexFunc(free, func(o Slot) bool { return arePair(slot, o) })
			if i < 0 {
				unpaired = append(unpaired, slot)
			} else {
				free = slices.Delete(free, i, i+1)
			}
		}
		lacked = unpaired
	}
	return lacked
}

// NotReadBy are the slots in use of which the text of a spec does not show that it still reads them.
func (s Slots) NotReadBy(spec Spec) Slots {
	used := s.Used()
	if len(used) == 0 {
		return nil
	}
	script, values := sql.Parse(spec.SQL), map[string]string{}
	for _, v := range spec.Env {
		values[v.Name] = v.Value
	}
	return slices.DeleteFunc(used, func(slot Slot) bool {
		hasSourceForIt := len(script.Defining(slot.Table)) == 0 || script.Uses(slot.Table)
		return hasSourceForIt && script.HasValue(slot.Name, values)
	})
}

// BeforeFirstTerm is a status from which a new job inherits the slots of another one.
func (s Slots) BeforeFirstTerm() Status {
	before := Status{Slots: slices.Clone(s)}
	for i := range before.Slots {
		before.Slots[i].Term = -1
	}
	return before
}

// AllSlots are the slots of a job, also if its agent tells them only as sources.
func (s Status) AllSlots() Slots {
	if s.SlotsKnown {
		return s.Slots
	}
	return s.Slots.with(SlotsOf(s.Sources).lackedBy(s.Slots))
}

func (s Status) rests() bool { return s.State == Suspended || s.State == Failed }

// slotsRestSince is zero while a job's slots are read.
func (s Status) slotsRestSince() time.Time {
	if s.rests() {
		return cmp.Or(s.RestsSince, s.Snapshot.CompletedAt, s.AsOf)
	}
	return s.RestsSince
}

// inheritingSlots adds the slots of earlier terms, and keeps the time of a rest through moves and failed starts.
func (s Status) inheritingSlots(before Status) Status {
	var earlier Slots
	for _, slot := range before.AllSlots().lackedBy(s.Slots) {
		slot.Term = cmp.Or(slot.Term, before.Term)
		if slot.Term < s.Term || !s.SlotsKnown {
			earlier = append(earlier, slot)
		}
	}
	if s.SlotsKnown {
		s.Slots = s.Slots.with(Slots{}.Leaving(earlier, s.AsOf))
	} else {
		s.Slots = s.Slots.with(earlier)
	}
	switch {
	case len(s.AllSlots()) == 0 || s.State == Running:
	case s.rests():
		s.RestsSince = cmp.Or(before.slotsRestSince(), s.AsOf)
	default:
		s.RestsSince = before.slotsRestSince()
	}
	return s
}

// SlotFindings has one finding for the slots that rest and one for those that were left, unless a person has acknowledged them.
func (s Status) SlotFindings(acknowledged time.Time) (found []Finding) {
	all := s.AllSlots()
	if left := all.LeftAfter(acknowledged); len(left) > 0 {
		found = append(found, Finding{Kind: SlotLeft, Since: left[0].LeftAt, Origin: left[0].Name, Count: float64(len(left))})
	}
	if used := all.Used(); len(used) > 0 && s.rests() && s.slotsRestSince().After(acknowledged) {
		found = append(found, Finding{Kind: SlotRests, Since: s.slotsRestSince(), Origin: used[0].Name, Count: float64(len(used))})
	}
	return found
}

// OpenSlots leaves out the slots that were left behind and then acknowledged.
func (s Status) OpenSlots(acknowledged time.Time) Slots {
	all := s.AllSlots()
	return slices.Concat(all.Used(), all.LeftAfter(acknowledged))
}
