package flink

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
)

// StateOutcome is what becomes of the state of a job, or of one of its parts.
type StateOutcome string

// The outcomes. A name never changes.
const (
	OutcomeNew        StateOutcome = "New" // the part has no state yet
	OutcomeKeepsState StateOutcome = "KeepsState"
	OutcomeReplays    StateOutcome = "Replays"
	OutcomeNotKnown   StateOutcome = "NotKnown"
	OutcomeLosesState StateOutcome = "LosesState" // the spec allows that
	OutcomeRefused    StateOutcome = "Refused"
)

// outcomesByGravity has the gravest outcome last.
var outcomesByGravity = []StateOutcome{OutcomeNew, OutcomeKeepsState, OutcomeReplays, OutcomeNotKnown, OutcomeLosesState, OutcomeRefused}

func (o StateOutcome) gravity() int { return slices.Index(outcomesByGravity, o) }

// known is OutcomeNotKnown for a word of a later release, and for a word that a program has made up.
func (o StateOutcome) known() StateOutcome {
	if o.gravity() < 0 {
		return OutcomeNotKnown
	}
	return o
}

// Values of PartVerdict.Results.
const (
	ResultsAsIfAlways = "AsIfAlways"
	ResultsFromNowOn  = "FromNowOn"
)

// StateVerdict says what a version of a job does with the job's state. Its texts are the job's own. It is replaced, never changed.
type StateVerdict struct {
	Outcome     StateOutcome
	Parts       []PartVerdict `json:",omitempty"`
	Omitted     int           `json:",omitzero"`  // parts without room, of which none is graver than a listed one
	Notes       []string      `json:",omitempty"` // what else a check has found
	ReplayNotes []string      `json:",omitempty"` // what a person must know before a replay, the most important first
}

// PartVerdict is the verdict on the statements of SQL that write one table, or on one operator of another program.
type PartVerdict struct {
	Name    string   // of the table or the operator; empty: not known
	Lines   []int32  `json:",omitempty"` // of the statements; an operator has none
	Removed bool     `json:",omitzero"`  // only the version that has written the state has it, and Lines are of that version
	Places  []string `json:"-"`          // Lines as FILE:LINE, which the hub tells its clients
	Outcome StateOutcome
	Results string       `json:",omitzero"` // empty: neither of its values is known to hold
	Changes []string     `json:",omitempty"`
	Effects []string     `json:",omitempty"` // on its state
	Ways    []WayVerdict `json:",omitempty"`
}

// WayVerdict is what one value of StateChange.State would do to a part of a job.
type WayVerdict struct{ State, Effect string }

// Equal reports whether two verdicts say the same. Either may be nil.
func (v *StateVerdict) Equal(o *StateVerdict) bool { return reflect.DeepEqual(v, o) }

// HasParts reports whether a client has anything to list. The verdict may be nil.
func (v *StateVerdict) HasParts() bool { return v != nil && len(v.Parts) > 0 }

// Bounds of a StateVerdict. Its parts also have at most MaxReport bytes of text, apart from the gravest one.
const (
	maxVerdictParts = 100
	maxVerdictLines = 50
	maxVerdictNotes = 12
	maxPartTexts    = 6
)

// WithTexts is a copy within the bounds, whose words are from fixed lists, and whose texts have passed through change.
// The copy of nil is nil.
func (v *StateVerdict) WithTexts(change func(string) string) *StateVerdict {
	if v == nil {
		return nil
	}
	out := &StateVerdict{
		Outcome: cmp.Or(v.Outcome, OutcomeKeepsState).known(), Omitted: max(v.Omitted, 0),
		Notes: changeTexts(v.Notes, maxVerdictNotes, change), ReplayNotes: changeTexts(v.ReplayNotes, maxVerdictNotes, change),
	}
	for _, part := range v.Parts {
		part = part.withTexts(change)
		if part.Outcome.gravity() > out.Outcome.gravity() {
			out.Outcome = part.Outcome
		}
		out.Parts = append(out.Parts, part)
	}
	out.Parts = selectGravest(out.Parts)
	out.Omitted += len(v.Parts) - len(out.Parts)
	return out
}

func (p PartVerdict) withTexts(change func(string) string) PartVerdict {
	out := PartVerdict{
		Name: change(p.Name), Removed: p.Removed, Outcome: p.Outcome.known(),
		Changes: changeTexts(p.Changes, maxPartTexts, change), Effects: changeTexts(p.Effects, maxPartTexts, change),
	}
	out.Lines = append(out.Lines, p.Lines[:min(len(p.Lines), maxVerdictLines)]...)
	out.Places = changeTexts(p.Places, maxVerdictLines, change)
	if p.Results == ResultsAsIfAlways || p.Results == ResultsFromNowOn {
		out.Results = p.Results
	}
	for _, state := range []string{StateReplay, StateEmpty, StateKeep} {
		if i := slices.IndexFunc(p.Ways, func(w WayVerdict) bool { return w.State == state }); i >= 0 {
			out.Ways = append(out.Ways, WayVerdict{State: state, Effect: change(p.Ways[i].Effect)})
		}
	}
	return out
}

// changeTexts returns at most so many texts. If there are more, the last one says how many.
func changeTexts(texts []string, most int, change func(string) string) (changed []string) {
	for i, text := range texts {
		if i == most-1 && len(texts) > most {
			return append(changed, fmt.Sprintf("and %d more", len(texts)-i))
		}
		changed = append(changed, change(text))
	}
	return changed
}

// selectGravest returns the parts that fit the bounds, in their order.
func selectGravest(parts []PartVerdict) (selected []PartVerdict) {
	order := make([]int, len(parts))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(parts[b].Outcome.gravity(), parts[a].Outcome.gravity()) })
	count := 0
	for size := 0; count < min(len(order), maxVerdictParts); count++ {
		size += parts[order[count]].measure()
		if size > MaxReport && count > 0 {
			break
		}
	}
	for _, i := range slices.Sorted(slices.Values(order[:count])) {
		selected = append(selected, parts[i])
	}
	return selected
}

// measure returns the bytes of its texts.
func (p PartVerdict) measure() int {
	size := len(p.Name)
	for _, text := range slices.Concat(p.Changes, p.Effects) {
		size += len(text)
	}
	for _, way := range p.Ways {
		size += len(way.Effect)
	}
	return size
}

// FromNowOn is the verdict on those parts whose tables are right only from an edit on; nil: there are none, or it cannot
// name them all. That is so if a part has lost its state, or is left out.
func (v *StateVerdict) FromNowOn() *StateVerdict {
	if v == nil || v.Omitted > 0 || v.Outcome == OutcomeLosesState {
		return nil
	}
	out := &StateVerdict{Outcome: v.Outcome, ReplayNotes: v.ReplayNotes}
	for _, part := range v.Parts {
		if part.Results == ResultsFromNowOn {
			out.Parts = append(out.Parts, part)
		}
	}
	if !out.HasParts() {
		return nil
	}
	return out
}
