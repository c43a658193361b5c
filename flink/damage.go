package flink

import "fmt"

// DamageKind is what is wrong with a file of a snapshot.
type DamageKind string

// The kinds of damage. The launcher's Damage has the same words.
const (
	DamageMissing    DamageKind = "Missing"
	DamageWrongSize  DamageKind = "WrongSize"
	DamageUnreadable DamageKind = "Unreadable"
)

// Damage is why no run can start from a snapshot: the state storage does not give a file of it as it was written. The zero value
// means that none was found.
type Damage struct {
	// File is the first of the damaged files. A job's program can choose this text, so it is quoted and never part of a sentence.
	File  string     `json:",omitzero"`
	Kind  DamageKind `json:",omitzero"` // of that file
	Files int32      `json:",omitzero"` // how many are damaged
}

// IsZero reports whether no damage was found.
func (d Damage) IsZero() bool { return d == Damage{} }

// Sentence says what is wrong and its likely cause, without the file's name. snapshot is what people call the snapshot, such as
// "its newest checkpoint".
func (d Damage) Sentence(snapshot string) string {
	what, cause := "cannot be read", "a rule of the bucket has archived it, or its permissions or key have changed"
	switch d.Kind {
	case DamageMissing:
		what, cause = "is missing", "an expiry rule of the bucket or a person has deleted it"
	case DamageWrongSize:
		what, cause = "has the wrong size", "it was overwritten, or copied in part"
	default:
	}
	if d.Files > 1 {
		return fmt.Sprintf("%d files of %s are damaged, and the first %s (likely cause: %s)", d.Files, snapshot, what, cause)
	}
	return fmt.Sprintf("a file of %s %s (likely cause: %s)", snapshot, what, cause)
}
