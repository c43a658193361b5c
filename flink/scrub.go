package flink

import "time"

// Scrub is what the agent has found out about the files of a job's newest snapshot.
type Scrub struct {
	At       time.Time `json:",omitzero"` // of the last check with a result; zero: there was none
	Snapshot string    `json:",omitzero"` // that it checked
	Shares   bool      `json:",omitzero"` // that snapshot needs files outside its own directory
	Unknown  string    `json:",omitzero"` // what the last check could not find out, and why

	Damage      Damage    `json:",omitzero"` // that was found last. It stays after the repair
	FoundAt     time.Time `json:",omitzero"`
	RepairedAt  time.Time `json:",omitzero"` // when a later checkpoint of the same run was whole; zero: none was
	RepairFails bool      `json:",omitzero"` // the last try has failed
	Whole       string    `json:",omitzero"` // while it is damaged: the newest snapshot that is whole; empty: none is known
}

// IsDamaged reports whether the last check has found damage.
func (s Scrub) IsDamaged() bool { return !s.Damage.IsZero() && s.RepairedAt.IsZero() }

// Covers reports whether the damage concerns a snapshot. Checkpoints of one run build on each other, so it concerns each of them
// that was not found to be whole.
func (s Scrub) Covers(snapshot string) bool {
	if !s.IsDamaged() || snapshot == "" || SamePath(snapshot, s.Whole) {
		return false
	}
	_, isCheckpoint := CheckpointID(snapshot)
	return SamePath(snapshot, s.Snapshot) || isCheckpoint && AddressOf(snapshot).Dir() == AddressOf(s.Snapshot).Dir()
}

// Inheriting adds what an agent has forgotten in its restart: all of it until its first check, and then the last repair.
func (s Scrub) Inheriting(earlier Scrub) Scrub {
	switch {
	case s == Scrub{}:
		return earlier
	case s.Damage.IsZero() && !earlier.RepairedAt.IsZero():
		s.Damage, s.FoundAt, s.RepairedAt = earlier.Damage, earlier.FoundAt, earlier.RepairedAt
	}
	return s
}

// DamageOf is the known damage of a snapshot. The zero Damage does not prove that it is whole.
func (i Inventory) DamageOf(snapshot string) Damage {
	if i.Scrub.Covers(snapshot) {
		return i.Scrub.Damage
	}
	for _, s := range i.Stored {
		if s.Path != "" && SamePath(s.Path, snapshot) {
			return s.Damage
		}
	}
	return Damage{}
}

// NewestInDirectory is the name by which a ScrubQuery means the newest checkpoint of a directory.
const NewestInDirectory = "chk-newest"

// ScrubQuery asks a JobManager to check the files of snapshots. The same ID asks how far it is.
type ScrubQuery struct {
	UID, ID    string
	MostOpened int // files; of further ones only the sizes are compared
	Snapshots  []string
}

// Scrubbed is what a JobManager has found of one snapshot.
type Scrubbed struct {
	Path   string
	Damage Damage
	Before string // of a damaged checkpoint that was asked for alone: the newest whole one of its run before it
	Shares bool
	Opened bool
	Err    string // why nothing is known

	// HasRawState says that it has keyed state outside the state backend, such as timers on the heap beside RocksDB.
	HasRawState bool
}
