package flink

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Values of StateChange.State.
const (
	StateEmpty  = "empty"
	StateKeep   = "keep"
	StateReplay = "replay"
)

// StateChange allows one change that was refused because of the job's state. It has no effect on a change with another id.
// It can also request a replay, see Spec.ReplayRequest.
type StateChange struct {
	ID    string
	State string
	Since string `json:",omitzero"` // with StateReplay, see SinceTime; empty: from the oldest record
	// LoseHistory has the tables whose replay need not be exact, separated by commas, or AllTables.
	LoseHistory string `json:",omitzero"`
}

// String is the value as a manifest has it. The id is quoted, since YAML reads some ids as numbers.
func (c StateChange) String() string {
	text := fmt.Sprintf("{id: %q, state: %s", c.ID, c.State)
	if c.Since != "" {
		text += fmt.Sprintf(", since: %q", c.Since)
	}
	if c.LoseHistory != "" {
		text += fmt.Sprintf(", loseHistory: %q", c.LoseHistory)
	}
	return text + "}"
}

// RefusedChange is a change of a program that cannot be proven to fit the job's state, and what a StateChange can allow.
type RefusedChange struct {
	ID          string
	Generation  int32  `json:",omitzero"` // whose spec cannot take the state; 0: the spec was only checked
	Empty       bool   `json:",omitzero"` // StateEmpty is offered
	Keep        bool   `json:",omitzero"` // StateKeep is offered
	Operators   string `json:",omitzero"` // that StateEmpty starts without state, for people; empty: not known
	Replay      bool   `json:",omitzero"` // StateReplay is offered, and is exact
	ReplayLoses string `json:",omitzero"` // it is offered with this LoseHistory; empty: it is exact, or not offered
	ReplayNotes string `json:",omitzero"` // see ReplayOffer.Notes; empty: not known
	SQL         bool   `json:",omitzero"` // the program is SQL
}

// Warning says what a person agrees to with StateReplay or StateEmpty. It has texts of the job.
func (r RefusedChange) Warning(state string) string {
	if state == StateReplay {
		return cmp.Or(r.ReplayNotes, "Operators start empty, and their sources read again. Until the job has caught up, readers see earlier values")
	}
	warning := "These operators lose their state and start empty: " + cmp.Or(r.Operators, "those that the refusal names")
	if r.SQL {
		warning += ". " + totalsBeginAtZero
	}
	return warning
}

// Points is what a person must know of a way, beside what a verdict says of each part.
func (r RefusedChange) Points(state string, v *StateVerdict) []string {
	switch {
	case state == StateReplay:
		return slices.Clone(v.ReplayNotes)
	case state == StateKeep:
		return []string{"Results can be wrong, without any error"}
	case r.SQL:
		return []string{totalsBeginAtZero}
	}
	return []string{"The state that does not fit is lost, and all other state stays"}
}

const totalsBeginAtZero = "Totals begin at zero and overwrite the table, while sources of appended rows keep their position"

// Ways are the values of spec.stateChange that allow the change, the best one first.
func (r RefusedChange) Ways() []StateChange {
	var ways []StateChange
	if r.Replay {
		ways = append(ways, StateChange{ID: r.ID, State: StateReplay})
	}
	if r.ReplayLoses != "" {
		ways = append(ways, StateChange{ID: r.ID, State: StateReplay, LoseHistory: tablesOrAll(r.ReplayLoses)})
	}
	if r.Empty {
		ways = append(ways, StateChange{ID: r.ID, State: StateEmpty})
	}
	if r.Keep {
		ways = append(ways, StateChange{ID: r.ID, State: StateKeep})
	}
	return ways
}

var changeIDForm = regexp.MustCompile(`^[0-9a-f]{12}$`)

// IsChangeID reports whether a text has the form of the id of a change.
func IsChangeID(id string) bool { return changeIDForm.MatchString(id) }

// ValidateStateChange names the faults of a StateChange that is set.
func ValidateStateChange(field string, c StateChange) []Fault {
	var f faults
	if !IsChangeID(c.ID) {
		f.add(field+".id", c.ID, "must be the 12 hexadecimal digits that `waterwheel why` or `waterwheel diff --check` shows for the refused change")
	}
	f.oneOf(field+".state", c.State, StateReplay, StateEmpty, StateKeep)
	f.since(field+".since", c)
	f.loseHistory(field+".loseHistory", c)
	return f.list
}

// ManifestAdvice says in sentences what to add to a manifest to allow the change; empty: nothing allows it.
func (r RefusedChange) ManifestAdvice() []string {
	return r.advice(func(way StateChange) string { return fmt.Sprintf("add `stateChange: %s` to the spec", way) })
}

// Advice is ManifestAdvice for a change that was applied to a job, so that a command allows it too.
func (r RefusedChange) Advice(job string, newest int32) []string {
	spec := "the spec"
	if r.Generation != newest {
		spec = fmt.Sprintf("the spec of generation %d", r.Generation)
	}
	return r.advice(func(way StateChange) string {
		return fmt.Sprintf("`%s`, or add `stateChange: %s` to %s", way.Command(job), way, spec)
	})
}

func (r RefusedChange) advice(how func(StateChange) string) (sentences []string) {
	for _, way := range r.Ways() {
		switch {
		case way.State == StateReplay:
			sentences = append(sentences, way.Purpose()+": "+how(way), r.Warning(StateReplay))
		case way.State == StateKeep:
			sentences = append(sentences, way.Purpose()+": "+how(way))
		case r.Operators == "":
			sentences = append(sentences, "To let the named operators start empty: "+how(way))
		default:
			sentences = append(sentences, way.Purpose()+": "+how(way), "These start empty then: "+r.Operators)
		}
		if way.State == StateEmpty && r.SQL {
			sentences = append(sentences, totalsBeginAtZero)
		}
	}
	return sentences
}

// Purpose begins the sentence that advises the value.
func (c StateChange) Purpose() string {
	switch {
	case c.LoseHistory != "":
		return "To replay and lose history"
	case c.State == StateReplay:
		return "To replay the sources"
	case c.State == StateKeep:
		return "To keep the state, at the risk of wrong results"
	}
	return "To let operators start empty"
}

// Command is the command line that sets the value for a job.
func (c StateChange) Command(job string) string {
	command := fmt.Sprintf("waterwheel allow-change %s --id %s --state %s", job, c.ID, c.State)
	if c.Since != "" {
		command += " --since " + ShellWord(c.Since)
	}
	if c.LoseHistory != "" {
		command += " --lose-history " + ShellWord(c.LoseHistory)
	}
	return command
}

// Explanation is the message of a check, and how a manifest allows the change that it refused.
func (c Check) Explanation() string {
	return strings.Join(append([]string{c.Message}, c.RefusedChange.ManifestAdvice()...), ". ")
}
